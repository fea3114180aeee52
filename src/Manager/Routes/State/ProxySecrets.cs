using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Routes.State;

/// <summary>The secrets that the cluster's settings for its proxies, for ACME, for mail and for single sign-on name.</summary>
internal static class ProxySecrets
{
    /// <summary>Each user completes the words "in use by".</summary>
    internal static IEnumerable<string> ListUsers(ClusterState state, string secret)
    {
        if (state.Swarm?.Spec.Proxy?.FindCertificateSecret() == secret)
            yield return "the proxies' default certificate";
        if (state.Swarm?.Spec.Acme is { } acme && (acme.DnsEnv == secret || acme.EabKey == secret))
            yield return "the orders of certificates";
        if (state.Swarm?.Spec.Notifications?.Receivers.Any(receiver => receiver.Mail?.Secret == secret) == true)
            yield return "the alerts by email";
        if (state.Swarm?.Spec.Oidc?.Secret == secret)
            yield return "single sign-on";
    }

    /// <summary>The index of the last change of the settings or secrets that every order depends on.</summary>
    internal static ulong FindAcmeVersion(ClusterState state) =>
        Math.Max(state.Swarm?.Version.Index ?? 0,
            Math.Max(Version(state, state.Swarm?.Spec.Acme?.DnsEnv), Version(state, state.Swarm?.Spec.Acme?.EabKey)));

    private static ulong Version(ClusterState state, string? secret) => secret is null ? 0 : state.SecretNamed(secret)?.Version.Index ?? 0;
}
