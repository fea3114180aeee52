using System.Collections.Concurrent;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.State.Images;

/// <summary>
/// Asks a registry for a tag's digest, with HEAD alone. For a name with a digest it asks nobody, and returns what this node knows.
/// </summary>
public delegate Task<ImageLookup> LookUpDigest(string image, RegistryAuth credentials, CancellationToken stop);

/// <summary>Finds the services whose tag has moved, with one lookup for each tag.</summary>
internal sealed class OutdatedFinder(LookUpDigest lookUp, TimeProvider time)
{
    internal static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    private const int MaxParallel = 8;

    /// <summary>
    /// By the tag, the logins and the running digests: no caller gets the result of another's login, and a service that has been updated
    /// is not compared with an older result.
    /// </summary>
    private readonly ConcurrentDictionary<string, KeptLookup> kept = new(StringComparer.Ordinal);

    /// <summary>For a node that has no image store.</summary>
    internal static Task<ImageLookup> LookUpNothingAsync(string image, RegistryAuth credentials, CancellationToken stop) =>
        Task.FromResult(new ImageLookup { Outcome = ImageLookupOutcome.Unavailable, Error = "this node cannot look up images" });

    /// <param name="maxAge">The age up to which an earlier lookup is used again.</param>
    /// <param name="own">The caller's logins, by registry.</param>
    internal async Task<List<OutdatedService>> FindAsync(
        ClusterState state, IEnumerable<Service> services, TimeSpan maxAge, IEnumerable<RegistryAuth> own, CancellationToken stop)
    {
        foreach (var (key, _) in kept.Where(entry => time.GetElapsedTime(entry.Value.At) >= MaxAge))
            kept.TryRemove(key, out _);
        HashSet<string> cpus =
            [.. state.Nodes.Values.Select(node => HostPlatform.ImageArchitecture(node.Description?.Platform.Architecture ?? ""))];
        using var slots = new SemaphoreSlim(MaxParallel);
        var tags = OutdatedPlan.ListTagged(state, services).GroupBy(service => service.Row.Image, StringComparer.Ordinal);
        var found = await Task.WhenAll(tags.Select(CheckAsync));
        return [.. found.SelectMany(rows => rows).OrderBy(row => row.Name, StringComparer.Ordinal)];

        async Task<List<OutdatedService>> CheckAsync(IGrouping<string, TaggedService> users)
        {
            await slots.WaitAsync(stop);
            try
            {
                var (rows, tag) = (new List<OutdatedService>(), default(ImageLookup));
                foreach (var row in users.Select(user => user.Row))
                {
                    var running = row.RunningDigest is { } digest
                        ? await lookUp($"{row.Image}@{digest}", RegistryAuth.Anonymous, stop)
                        : new();
                    if (running.IsLocal)
                        continue;
                    tag ??= await LookUpTagAsync(users, own, maxAge, stop);
                    if (OutdatedPlan.Judge(row, tag, running, cpus) is { } listed)
                        rows.Add(listed);
                }

                return rows;
            }
            finally
            {
                slots.Release();
            }
        }
    }

    /// <summary>Tries the caller's login, the services' logins, and then none. The first failure is the one to correct.</summary>
    private async Task<ImageLookup> LookUpTagAsync(
        IGrouping<string, TaggedService> users, IEnumerable<RegistryAuth> own, TimeSpan maxAge, CancellationToken stop)
    {
        var logins = own.Concat(users.Select(user => user.Login).OfType<RegistryAuth>())
            .Where(login => !login.IsEmpty && login.IsFor(users.Key)).Distinct().Append(RegistryAuth.Anonymous).ToList();
        var digests = users.Select(user => user.Row.RunningDigest).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        var key = string.Join(' ', logins.Select(ModelJson.Digest).Concat(digests).Append(users.Key));
        if (kept.TryGetValue(key, out var earlier) && time.GetElapsedTime(earlier.At) < maxAge)
            return earlier.Lookup;
        ImageLookup? result = null;
        foreach (var login in logins)
        {
            var lookup = await lookUp(users.Key, login, stop);
            result = lookup.IsFound ? lookup : result ?? lookup;
            if (lookup.Outcome is not (ImageLookupOutcome.Refused or ImageLookupOutcome.NotFound))
                break;
        }

        kept[key] = new(result!, time.GetTimestamp());
        return result!;
    }

    private sealed record KeptLookup(ImageLookup Lookup, long At);
}
