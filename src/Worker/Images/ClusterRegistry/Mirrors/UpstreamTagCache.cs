using System.Collections.Concurrent;
using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

/// <summary>
/// Caches the mutable data of mirrored registries: the digest of a tag, and the list of signatures. One request serves all callers within a
/// few seconds, and none is sent before the time that a busy registry has named.
/// </summary>
internal sealed class UpstreamTagCache(Registries registries, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    private const int MaxRequests = 16;

    private readonly ConcurrentDictionary<string, Entry> all = new(StringComparer.Ordinal);
    private readonly BlobDownloads inFlight = new(MaxRequests);

    public void Dispose() => inFlight.Dispose();

    /// <summary>The digest that a tag leads to.</summary>
    /// <exception cref="ImageException">The registry does not respond, or has no such tag.</exception>
    internal Task<string> DigestAsync(MirroredRepository from, string tag, CancellationToken stop) =>
        GetOrFetchAsync(from, tag, async (session, name) =>
    {
        var manifests = new Manifests(session, name);
        return await manifests.DemandDigestAsync(stop) ?? (await manifests.HeadAsync(stop)).Descriptor.Digest;
    }, stop);

    /// <summary>
    /// Asks the registry for the manifests that refer to this manifest, such as its signatures. Returns their index, or an empty text.
    /// </summary>
    /// <exception cref="ImageException">The registry does not respond.</exception>
    internal Task<string> ReferrersAsync(MirroredRepository from, string digest, CancellationToken stop) =>
        GetOrFetchAsync(from, digest, async (session, name) =>
        Encoding.UTF8.GetString(await Referrers.ReadAsync(session, name, digest, stop) ?? []), stop);

    private async Task<string> GetOrFetchAsync(
        MirroredRepository from, string reference, Func<RegistrySession, ImageReference, Task<string>> ask, CancellationToken stop)
    {
        var name = from.Name(reference);
        await inFlight.EnsureAsync(
            name.Familiar, () => all.TryGetValue(name.Familiar, out var last) && time.GetUtcNow() < last.Until, async () =>
        {
            foreach (var old in all.Where(s => s.Value.Until < time.GetUtcNow()))
                all.TryRemove(old);
            all[name.Familiar] = await AskAsync(from, name, ask, stop);
        }, stop);
        return all.TryGetValue(name.Familiar, out var entry) && entry.Failure is null
            ? entry.Value
            : throw new ImageException(
                entry?.Failure?.Fault ?? ImageFault.Busy, entry?.Failure?.Message ?? $"{name.Familiar} has just changed: ask again",
                entry?.Failure)
            {
                RetryAfter = entry?.Failure?.RetryAfter,
            };
    }

    private async Task<Entry> AskAsync(
        MirroredRepository from, ImageReference name, Func<RegistrySession, ImageReference, Task<string>> ask, CancellationToken stop)
    {
        try
        {
            var response = await registries.ForMirror(name, from.Mirror.Address).RunAsync(session => ask(session, name), stop);
            return new(response, null, time.GetUtcNow() + TimeToLive);
        }
        catch (ImageException failure)
        {
            return new("", failure, time.GetUtcNow() + (failure.RetryAfter > TimeToLive ? failure.RetryAfter.Value : TimeToLive));
        }
    }

    private sealed record Entry(string Value, ImageException? Failure, DateTimeOffset Until);
}
