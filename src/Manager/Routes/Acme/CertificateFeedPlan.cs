using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Says which certificates and challenges a proxy needs. The certificates of removed routes stay with the managers.</summary>
internal static class CertificateFeedPlan
{
    /// <summary>The entries that bring a proxy's table from one state to another. Their cost follows the difference.</summary>
    /// <param name="sent">Null: the table is empty.</param>
    internal static (List<HostCertificate> Certificates, List<HttpChallenge> Challenges) Plan(ClusterState? sent, ClusterState state)
    {
        sent ??= ClusterState.Empty;
        var (certificates, removed, added) = (new List<HostCertificate>(), new List<HttpChallenge>(), new List<HttpChallenge>());
        foreach (var host in CertificateNeed.ChangedHosts(sent, state))
        {
            if (host == HostNames.Any)
                continue;
            var (before, after) = (Entries(sent, host), Entries(state, host));
            if (before.Certificate != after.Certificate)
                certificates.Add(after.Certificate);
            if (before.Challenge is { } former && former.Token != after.Challenge?.Token)
                removed.Add(former with { KeyAuthorization = null });
            if (after.Challenge is { } present && present != before.Challenge)
                added.Add(present);
        }

        if (Default(state) is var fallback && fallback != Default(sent))
            certificates.Add(fallback);
        return (certificates, [.. removed, .. added]);
    }

    private static HostCertificate Default(ClusterState state)
    {
        var secret = state.RouteIndex.IsEmpty ? null : state.SecretData(state.RouteIndex.Config.FindCertificateSecret());
        var chain = secret is null ? null : SecretCertificate.Read(secret, secret).Chain;
        return new() { Host = HostNames.Any, Chain = chain?.Chain, Key = chain?.Key };
    }

    private static (HostCertificate Certificate, HttpChallenge? Challenge) Entries(ClusterState state, string host)
    {
        var need = CertificateNeed.Find(state, host);
        var served = need?.Own(state);
        return (
            new() { Host = host, Chain = served?.Chain, Key = served?.Key },
            need is not null && state.SiteCertificates.GetValueOrDefault(host)?.Challenge is { Hook: null } open
                ? new(open.Token, open.Response)
                : null);
    }
}
