using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>Merges consecutive changes of a proxy's table into one. After a complete change it is the table itself.</summary>
public sealed class ProxyChangeSet
{
    private readonly Dictionary<ServiceId, ServiceRoutes> routes = [];
    private readonly Dictionary<ServiceId, RouteBackends> backends = [];
    private readonly Dictionary<string, HostCertificate> certificates = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HttpChallenge> challenges = new(StringComparer.Ordinal);
    private bool? isOut;

    public bool IsComplete { get; private set; }

    public ProxyConfig? Config { get; private set; }

    public bool HasRoutes => routes.Count > 0;

    /// <summary>Null if both are.</summary>
    public static ProxyChanges? Merge(ProxyChanges? earlier, ProxyChanges? later) =>
        earlier is null || later is null ? later ?? earlier : new ProxyChangeSet().Add(earlier).Add(later).ToChanges();

    public ProxyChangeSet Add(ProxyChanges changes)
    {
        (IsComplete, Config) = (IsComplete || changes.Complete, changes.Config ?? Config);
        isOut = changes.IsOut ?? (changes.Complete ? null : isOut);
        Edit(routes, changes.Routes, entry => entry.ServiceId, entry => entry.IsRemoval());
        Edit(backends, changes.Backends, entry => entry.ServiceId, entry => entry.Backends.Count == 0);
        Edit(certificates, changes.Certificates, entry => entry.Host, entry => entry.Chain is null);
        Edit(challenges, changes.Challenges, entry => entry.Token, entry => entry.KeyAuthorization is null);
        return this;

        void Edit<TKey, T>(Dictionary<TKey, T> entries, IReadOnlyList<T> edits, Func<T, TKey> key, Func<T, bool> removes)
            where TKey : notnull
        {
            if (changes.Complete)
                entries.Clear();
            foreach (var edit in edits)
            {
                if (IsComplete && removes(edit))
                    entries.Remove(key(edit));
                else
                    entries[key(edit)] = edit;
            }
        }
    }

    public ProxyChanges ToChanges() => new()
    {
        Complete = IsComplete, Config = Config, IsOut = isOut, Routes = [.. routes.Values], Backends = [.. backends.Values],
        Certificates = [.. certificates.Values], Challenges = [.. challenges.Values],
    };
}
