using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Issues the credentials of users, and the certificates of managers at the users' port.</summary>
public static class UserIssuer
{
    /// <summary>As long as the CA's: the state decides whether a user is valid.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(365 * 20);

    /// <summary>The names for a manager's certificate.</summary>
    /// <param name="own">Further names and addresses of this manager.</param>
    public static IReadOnlyList<string> ListHosts(ClusterState state, IEnumerable<string> own) =>
        [.. own.Concat(state.NodeIndex.Managers.Values.Select(node => ManagerAddresses.ForUsers(node)?.Host ?? ""))
            .Concat(state.Users.Values.SelectMany(stored => stored.Login.Hosts)).Where(UserValidation.IsHost)
            .Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>Differs for each CA that the users have had; null without users.</summary>
    public static string? FindPin(ClusterState state) => state.UserAuthority?.Id;

    /// <summary>The key of the dashboard's cookies, which is the same on every manager. The cluster must have users.</summary>
    public static byte[] DeriveSessionKey(ClusterState state) =>
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(state.UserAuthority!.Key), "sessions of the dashboard"u8);

    /// <summary>The host name of the dashboard; null if the managers serve none.</summary>
    public static string? FindDashboard(ClusterState state) => state.UserAuthority is null ? null : state.Swarm?.Spec.Proxy?.Dashboard;

    /// <summary>A manager's certificate with its key. The cluster must have users.</summary>
    public static X509Certificate2 IssueServer(ClusterState state, IReadOnlyList<string> hosts, DateTimeOffset now)
    {
        var authority = state.UserAuthority!;
        using var key = ECDsa.Create();
        key.ImportFromPem(authority.ServerKey);
        return CertificateAuthority.FromPem(authority.Certificate, authority.Key).IssueFor("orch-manager", key, hosts, now, Validity);
    }

    internal static UserAuthority CreateAuthority(DateTimeOffset now)
    {
        var authority = CertificateAuthority.Create(now, "orch-users");
        using var server = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var pin = UserToken.PinOf(server.ExportSubjectPublicKeyInfo());
        return new(pin, authority.CertificatePem, authority.KeyPem, server.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The managers' addresses for users. This manager comes first: it is known to run.</summary>
    internal static List<(string Host, int Port)> ListManagers(ClusterState state, NodeId self) =>
    [
        .. state.NodeIndex.Managers.Values.OrderBy(node => node.Id != self).Select(ManagerAddresses.ForUsers)
            .OfType<(string Host, int Port)>(),
    ];

    /// <param name="hosts">They replace the managers' addresses in the token, and get the first manager's port.</param>
    internal static (UserCredentials Credentials, UserLogin Login) Issue(
        UserAuthority authority, string name, IReadOnlyList<string> hosts, IReadOnlyList<(string Host, int Port)> managers,
        DateTimeOffset now)
    {
        var addresses = hosts.Count > 0 && managers is [var first, ..] ? hosts.Select(host => (Host: host, first.Port)) : managers;
        var token = UserToken.Write(
            RandomNumberGenerator.GetBytes(UserToken.SecretBytes), authority.Id,
            addresses.Select(at => AddressText.WithPort(at.Host, at.Port)));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = CertificateAuthority.FromPem(authority.Certificate, authority.Key).IssueFor(name, key, [], now, Validity);
        var credentials = new UserCredentials
        {
            Token = token, Authority = authority.Certificate, Certificate = certificate.ExportCertificatePem(),
            Key = key.ExportPkcs8PrivateKeyPem(),
        };
        return (credentials, new(RegistryTokens.Hash(token), UserAccess.Hash(certificate)) { Hosts = hosts });
    }
}
