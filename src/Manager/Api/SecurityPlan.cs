using System.Security.Cryptography;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Api;

/// <summary>The changes that a swarm update requests.</summary>
internal sealed record SecurityRequest(SwarmSpec Spec)
{
    /// <summary>Replace the token for workers.</summary>
    public bool WorkerToken { get; init; }

    /// <summary>Replace the token for managers.</summary>
    public bool ManagerToken { get; init; }

    /// <summary>Replace the unlock key.</summary>
    public bool UnlockKey { get; init; }
}

/// <summary>Decides how a swarm update changes the cluster's secrets: join tokens, unlock key and CA.</summary>
internal static class SecurityPlan
{
    /// <summary>Returns null if nothing changes.</summary>
    /// <param name="random">Returns the requested number of random bytes.</param>
    /// <exception cref="ApiException">The CA in the request cannot be used.</exception>
    internal static SetSecurity? Plan(
        ClusterSecurity security, SwarmSpec before, SecurityRequest requested, DateTimeOffset now, Func<int, byte[]> random)
    {
        var wanted = requested.Spec;
        var next = security;
        if (requested.WorkerToken)
            next = next with { WorkerSecret = JoinToken.NewSecret(random(17)) };
        if (requested.ManagerToken)
            next = next with { ManagerSecret = JoinToken.NewSecret(random(17)) };
        var locked = wanted.EncryptionConfig.AutoLockManagers;
        if (locked && (requested.UnlockKey || security.UnlockKey is null))
            next = next with { UnlockKey = random(32) };
        else if (!locked && security.UnlockKey is not null)
            next = next with { UnlockKey = null };
        if (NextAuthority(security, before.CaConfig, wanted.CaConfig, now) is { } authority)
            next = next with { Rotation = Rotation(security, authority, now) };
        return ReferenceEquals(next, security) ? null : new(security.Version.Index, next) { At = now };
    }

    private static CertificateAuthority? NextAuthority(
        ClusterSecurity security, SwarmCaOptions before, SwarmCaOptions wanted, DateTimeOffset now)
    {
        if (wanted.SigningCaCert is { Length: > 0 } given)
            return IsIssuing(security, given) ? null : Given(given, wanted.SigningCaKey, now);
        return wanted.ForceRotate > before.ForceRotate ? CertificateAuthority.Create(now) : null;
    }

    /// <summary>Clients send back the spec that they received, so a CA that is in use already is not a request to change it.</summary>
    private static bool IsIssuing(ClusterSecurity security, string pem)
    {
        using var issuing = security.Authority().Root;
        try
        {
            using var given = System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(pem);
            return given.RawDataMemory.Span.SequenceEqual(issuing.RawDataMemory.Span);
        }
        catch (CryptographicException)
        {
            return false; // Given() reports what is wrong with it
        }
    }

    private static CertificateAuthority Given(string certificate, string? key, DateTimeOffset now)
    {
        if (key is not { Length: > 0 })
            throw Refused("CAConfig.SigningCAKey",
                "SigningCACert needs its private key in SigningCAKey: the managers sign the nodes' certificates with it");
        try
        {
            var authority = CertificateAuthority.FromPem(certificate, key);
            if (new DateTimeOffset(authority.Root.NotBefore) > now || new DateTimeOffset(authority.Root.NotAfter) < now.AddYears(1))
                throw Refused("CAConfig.SigningCACert", $"the certificate is valid from {authority.Root.NotBefore.ToUniversalTime():u} to {authority.Root.NotAfter.ToUniversalTime():u}, but a CA has to be valid now and for at least another year");
            return authority;
        }
        catch (CryptographicException unusable)
        {
            throw Refused("CAConfig.SigningCACert", $"the CA certificate or its key cannot be used: {unusable.Message}");
        }
    }

    /// <summary>
    /// The new root is cross-signed by the one that all nodes trust, even if another rotation is under way: certificates that were issued
    /// during that one are cross-signed by the same root.
    /// </summary>
    private static RootRotation Rotation(ClusterSecurity security, CertificateAuthority next, DateTimeOffset now)
    {
        var former = CertificateAuthority.FromPem(security.RootPem, security.RootKeyPem);
        using var cross = former.CrossSign(next.Root, now);
        return new(next.CertificatePem, next.KeyPem, cross.ExportCertificatePem());
    }

    private static ApiException Refused(string where, string message) => new(400, message, [new Problem(where, message)]);
}
