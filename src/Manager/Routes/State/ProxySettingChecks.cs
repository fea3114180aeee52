using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Refuses settings of the proxies and of ACME whose secrets cannot be used.</summary>
internal static class ProxySettingChecks
{
    private const string Missing = "there is no secret of that name";

    /// <summary>Only the problems that the command adds count, so that an old one blocks no other update.</summary>
    internal static IEnumerable<Problem> CheckSecrets(ClusterState state, Command command)
    {
        var concerns = command switch
        {
            InitSwarm or UpdateSwarm => true,
            ReplacePayload replace => ProxySecrets.ListUsers(state, replace.ToPayload().Content.Name).Any(),
            DeployStack deploy => deploy.Spec.Secrets.Any(secret => ProxySecrets.ListUsers(state, secret.Name).Any()),
            _ => false,
        };
        if (!concerns)
            return [];
        var known = Find(state).Select(problem => problem.Where).ToList();
        return Find(CommandApplier.DryRun(state, command).State).Where(problem => !known.Contains(problem.Where, StringComparer.Ordinal));
    }

    /// <summary>No problem repeats a name: it may be a key that was written in place of its secret's name.</summary>
    private static IEnumerable<Problem> Find(ClusterState state)
    {
        var acme = state.Swarm?.Spec.Acme;
        if (state.Swarm?.Spec.Proxy?.FindCertificateSecret() is { } name
            && (state.SecretData(name) is { } pem ? SecretCertificate.Read(pem, pem).Problem : Missing) is { } unusable)
            yield return new("Proxy.DefaultCertificate", unusable);
        if (acme is { DnsEnv: not null, DnsProvider: null })
            yield return new("Acme.DnsProvider", "the login needs its DNS provider: name it with --acme-dns");
        if (acme is { DnsProvider: null } and ({ DnsImage: not null } or { DnsRecords: not null }))
            yield return new("Acme.DnsRecords", "--dns-records and --acme-dns-image need a DNS provider: name it with --acme-dns");
        if (acme is { DnsEnv: null, DnsProvider: AcmeConfig.Rfc2136 })
            yield return new("Acme.DnsEnv", "name the secret with the server and its key with --acme-dns-env");
        if (Judge(acme?.DnsEnv, data => ProviderLogin.Read(acme?.DnsProvider, data)) is { } login)
            yield return new("Acme.DnsEnv", login);
        if (Judge(acme?.EabKey, data => AcmeLogins.ReadBindingKey(data)) is { } binding)
            yield return new("Acme.EabKey", binding);
        var passwords = (state.Swarm?.Spec.Notifications?.Receivers ?? []).Select(receiver => receiver.Mail?.Secret).OfType<string>();
        if (passwords.Any(secret => state.SecretData(secret) is null))
            yield return new("", "--notify: secret= names no secret: store the password with \"orch secret create NAME -\"");

        string? Judge(string? secret, Action<byte[]> read)
        {
            if (state.SecretData(secret) is not { } data)
                return secret is null ? null : Missing;
            try
            {
                read(data);
                return null;
            }
            catch (InvalidDataException invalid)
            {
                return invalid.Message;
            }
        }
    }
}
