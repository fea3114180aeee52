using System.Collections.Concurrent;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.ClusterRegistry.Mirrors;

/// <summary>
/// Caches the mutable data of mirrored registries: the digest of a tag, and the list of signatures. One request serves all callers within a
/// few seconds, and none is sent before the time that a busy registry has named.
/// </summary>
internal sealed class MirrorNews(Registries registries, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(5);

    private const int MostQuestions = 16;

    private readonly ConcurrentDictionary<string, Said> all = new(StringComparer.Ordinal);
    private readonly BlobDownloads asking = new(MostQuestions);

    public void Dispose() => asking.Dispose();

    /// <summary>The digest that a tag leads to.</summary>
    /// <exception cref="ImageException">The registry does not respond, or has no such tag.</exception>
    internal Task<string> DigestAsync(Mirrored from, string tag, CancellationToken stop) => HearAsync(from, tag, async (session, name) =>
    {
        var manifests = new Manifests(session, name);
        return await manifests.DemandDigestAsync(stop) ?? (await manifests.HeadAsync(stop)).Descriptor.Digest;
    }, stop);

    /// <summary>
    /// Asks the registry for the manifests that refer to this manifest, such as its signatures. Returns their index, or an empty text.
    /// </summary>
    /// <exception cref="ImageException">The registry does not respond.</exception>
    internal Task<string> ReferrersAsync(Mirrored from, string digest, CancellationToken stop) =>
        HearAsync(from, digest, async (session, name) =>
        Encoding.UTF8.GetString(await Referrers.ReadAsync(session, name, digest, stop) ?? []), stop);

    private async Task<string> HearAsync(
        Mirrored from, string reference, Func<RegistrySession, ImageReference, Task<string>> ask, CancellationToken stop)
    {
        var name = from.Name(reference);
        await asking.EnsureAsync(
            name.Familiar, () => all.TryGetValue(name.Familiar, out var last) && time.GetUtcNow() < last.Until, async () =>
        {
            foreach (var old in all.Where(s => s.Value.Until < time.GetUtcNow()))
                all.TryRemove(old);
            all[name.Familiar] = await AskAsync(from, name, ask, stop);
        }, stop);
        return all.TryGetValue(name.Familiar, out var said) && said.Failure is null
            ? said.Answer
            : throw new ImageException(
                said?.Failure?.Fault ?? ImageFault.Busy, said?.Failure?.Message ?? $"{name.Familiar} has just changed: ask again",
                said?.Failure)
            {
                RetryAfter = said?.Failure?.RetryAfter,
            };
    }

    private async Task<Said> AskAsync(
        Mirrored from, ImageReference name, Func<RegistrySession, ImageReference, Task<string>> ask, CancellationToken stop)
    {
        try
        {
            var answer = await registries.ForMirror(name, from.Mirror.Address).RunAsync(session => ask(session, name), stop);
            return new(answer, null, time.GetUtcNow() + Fresh);
        }
        catch (ImageException failure)
        {
            return new("", failure, time.GetUtcNow() + (failure.RetryAfter > Fresh ? failure.RetryAfter.Value : Fresh));
        }
    }

    private sealed record Said(string Answer, ImageException? Failure, DateTimeOffset Until);
}
