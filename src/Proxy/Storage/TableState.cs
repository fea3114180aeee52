using System.Collections.Concurrent;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Storage;

/// <summary>The sum of all changes, as the daemon sent them. It is what goes to disk and to a successor.</summary>
internal sealed class TableState
{
    private readonly Dictionary<ServiceId, ServiceRoutes> routes = [];
    private readonly Dictionary<ServiceId, RouteBackends> backends = [];
    private readonly Dictionary<string, HostCertificate> certificates = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, HttpChallenge> challenges = new(StringComparer.Ordinal);

    /// <summary>Null: no change has arrived yet.</summary>
    internal ProxyConfig? Config { get; private set; }

    internal bool HasChallenges => !challenges.IsEmpty;

    /// <summary>Requests may call this during a change.</summary>
    internal string? FindKeyAuthorization(string token) => challenges.GetValueOrDefault(token)?.KeyAuthorization;

    /// <summary>
    /// Returns the change with one entry for each key. A complete one gets an entry for everything that it removes, so the table is never
    /// empty in between.
    /// </summary>
    internal ProxyChanges Apply(ProxyChanges changes)
    {
        Config = changes.Config ?? (changes.Complete ? null : Config) ?? new();
        var isComplete = changes.Complete;
        return new()
        {
            Config = Config,
            Routes = Merge(routes, changes.Routes, r => r.ServiceId, r => !r.IsRemoval(), id => new() { ServiceId = id }),
            Backends = Merge(backends, changes.Backends, b => b.ServiceId, b => b.Backends.Count > 0, id => new() { ServiceId = id }),
            Certificates = Merge(certificates, changes.Certificates, c => c.Host, c => c.Chain is not null, host => new() { Host = host }),
            Challenges = Merge(
                challenges, changes.Challenges, c => c.Token, c => c.KeyAuthorization is not null, token => new(token, null)),
        };

        List<T> Merge<TKey, T>(
            IDictionary<TKey, T> table, IEnumerable<T> entries, Func<T, TKey> key, Func<T, bool> isKept, Func<TKey, T> removal)
            where TKey : notnull
        {
            var merged = isComplete ? table.Keys.ToDictionary(known => known, removal) : [];
            foreach (var entry in entries)
                merged[key(entry)] = entry;
            foreach (var (name, entry) in merged)
            {
                if (isKept(entry))
                    table[name] = entry;
                else
                    table.Remove(name);
            }

            return [.. merged.Values];
        }
    }

    /// <summary>The table as one complete change. Null: no change has arrived yet.</summary>
    internal ProxyChanges? Snapshot() => Config is null ? null : new()
    {
        Complete = true, Config = Config, Routes = [.. routes.Values], Backends = [.. backends.Values],
        Certificates = [.. certificates.Values], Challenges = [.. challenges.Values],
    };
}
