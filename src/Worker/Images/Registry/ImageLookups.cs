using System.Collections.Concurrent;
using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>An image or an index, without its layers.</summary>
/// <param name="Manifests">The entries of an index, attestations included, or the one manifest.</param>
internal sealed record ImageDescription(Descriptor Manifest, ImmutableArray<Descriptor> Manifests, IReadOnlyList<string> Volumes)
{
    internal ImmutableArray<OciPlatform> Platforms => [.. Manifests.Select(manifest => manifest.Platform).OfType<OciPlatform>()];

    /// <summary>The index and the manifest that a registry has sent.</summary>
    internal IReadOnlyList<RemoteManifest> Fetched { get; init; } = [];
}

/// <summary>
/// Finds the digest, the platforms and the volumes of the image that a name leads to. It asks for the digest with HEAD, which Docker Hub
/// does not count as a pull, and reads the content of a digest once.
/// </summary>
internal sealed class ImageLookups(ImageStorage content, Registries registries)
{
    internal static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromSeconds(2);

    private const int Attempts = 3;

    /// <summary>Nothing says which digests are still in use, so the table begins again at this size.</summary>
    private const int MaxDescriptions = 256;

    private const int MaxKeptManifestBytes = 64 << 10;

    /// <summary>By repository and digest: a repository could claim the digest of another one without having its content.</summary>
    private readonly ConcurrentDictionary<string, ImageDescription> descriptions = new(StringComparer.Ordinal);

    /// <param name="known">A digest whose content the caller does not need.</param>
    internal Task<ImageLookup> LookUpAsync(
        string reference, RegistryAuth credentials, string? known, TimeSpan timeout, CancellationToken stop) =>
        RunAsync(reference, credentials, (manifests, name, ends) => AskAsync(manifests, name, known, ends), timeout, stop);

    /// <summary>Sends only HEAD, also for a tag that has moved. It asks nobody about a name with a digest.</summary>
    internal Task<ImageLookup> LookUpDigestAsync(string reference, RegistryAuth credentials, CancellationToken stop) =>
        reference.Contains('@', StringComparison.Ordinal)
            ? Task.FromResult(FindLocal(reference) ?? new() { Outcome = ImageLookupOutcome.NotFound })
            : RunAsync(reference, credentials, AskForDigestAsync, DefaultTimeout, stop);

    private async Task<ImageLookup> RunAsync(
        string reference, RegistryAuth credentials, Func<Manifests, ImageReference, CancellationToken, Task<ImageLookup>> ask,
        TimeSpan timeout, CancellationToken stop)
    {
        using var deadline = new Deadline(timeout, registries.Host.Time, stop);
        try
        {
            if (FindLocal(reference) is { } local)
                return local;
            var name = ImageReference.Parse(reference);
            return await Call(name, credentials).RunAsync(session => ask(new(session, name), name, deadline.Token), deadline.Token);
        }
        catch (ImageException failure)
        {
            return new()
            {
                Outcome = OutcomeOf(failure), Error = failure.Message, IsSilent = failure.Fault == ImageFault.Unreachable,
                IsRejected = failure.Fault == ImageFault.Refused,
            };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            var error = $"registry {ImageReference.Parse(reference).Domain} did not respond within {timeout.TotalSeconds} s";
            return new() { Outcome = ImageLookupOutcome.Unavailable, Error = error, IsSilent = true };
        }
    }

    /// <summary>The image if it was built or loaded on this host, and never pushed. It also finds a digest that was read before.</summary>
    internal ImageLookup? FindLocal(string reference)
    {
        if (DescribeLocal(reference) is { } local)
            return Found(local) with { IsLocal = true };
        return ImageReference.TryParse(reference, out var name, out _) && Recall(name!, name!.Digest) is { } read ? Found(read) : null;
    }

    /// <summary>As <see cref="LookUpAsync"/>, but a failure is an exception, and the registry also has to confirm a digest.</summary>
    internal async Task<ImageDescription> DescribeAsync(string reference, RegistryAuth credentials, CancellationToken stop)
    {
        if (DescribeLocal(reference) is { } local)
            return local;
        var name = ImageReference.Parse(reference);
        return await Call(name, credentials).RunAsync(async session =>
        {
            var manifests = new Manifests(session, name);
            return Recall(name, await manifests.DemandDigestAsync(stop)) ?? await ReadAsync(manifests, name, stop);
        }, stop);
    }

    /// <summary>The paths that an image declares as volumes. The registry is asked only for an unknown image.</summary>
    internal async Task<IReadOnlyList<string>> ListVolumesAsync(string reference, RegistryAuth credentials, CancellationToken stop) =>
        content.Find(reference) is { } here
            ? VolumesOf(here.Here.Document)
            : FindLocal(reference)?.Volumes ?? (await DescribeAsync(reference, credentials, stop)).Volumes;

    /// <summary>The manifests that a lookup has read for the digest in the name, so that its pull need not get them again.</summary>
    internal IReadOnlyList<RemoteManifest> ListFetched(ImageReference name) => Recall(name, name.Digest)?.Fetched ?? [];

    private async Task<ImageLookup> AskAsync(Manifests manifests, ImageReference name, string? known, CancellationToken stop)
    {
        var digest = await manifests.DemandDigestAsync(stop);
        if (Recall(name, digest) is { } read)
            return Found(read);
        return digest is not null && digest == known ? new() { Digest = digest } : Found(await ReadAsync(manifests, name, stop));
    }

    private async Task<ImageLookup> AskForDigestAsync(Manifests manifests, ImageReference name, CancellationToken stop)
    {
        if (await manifests.DemandDigestAsync(stop) is not { } digest)
            return new() { Outcome = ImageLookupOutcome.Unavailable, Error = $"registry {name.Domain} names a digest only in a pull" };
        return Recall(name, digest) is { } read ? Found(read) : new() { Digest = digest };
    }

    private ImageDescription? Recall(ImageReference name, string? digest) =>
        digest is null ? null : descriptions.GetValueOrDefault($"{name.Repository}@{digest}");

    private async Task<ImageDescription> ReadAsync(Manifests manifests, ImageReference name, CancellationToken stop)
    {
        var head = await manifests.HeadAsync(stop);
        var described = Recall(name, head.Descriptor.Digest) ?? await ReadContentAsync(manifests, head, name, stop);
        if (descriptions.Count >= MaxDescriptions)
            descriptions.Clear();
        return descriptions[$"{name.Repository}@{head.Descriptor.Digest}"] = described;
    }

    private static async Task<ImageDescription> ReadContentAsync(
        Manifests manifests, RemoteManifest head, ImageReference name, CancellationToken stop)
    {
        if (!head.IsIndex)
        {
            var config = await manifests.ConfigAsync(head, ImageJson.ImageDocument, stop);
            return DescribeOne(head.Descriptor, config) with { Fetched = Keep(head) };
        }

        var index = head.Index(name.Familiar);
        var chosen = PlatformPlan.Find(index, Platforms.Host)
            ?? index.Manifests.FirstOrDefault(listed => listed is { IsIndex: false, Platform: null or { Os: HostPlatform.Os } });
        if (chosen is null)
            return new(head.Descriptor, index.Manifests, []);
        var own = await manifests.GetAsync(chosen, stop);
        var document = await manifests.ConfigAsync(own, ImageJson.ImageDocument, stop);
        return new(head.Descriptor, index.Manifests, VolumesOf(document)) { Fetched = Keep(head, own) };

        static RemoteManifest[] Keep(params RemoteManifest[] all) => Array.FindAll(all, one => one.Bytes.Length <= MaxKeptManifestBytes);
    }

    private ImageDescription? DescribeLocal(string reference)
    {
        var state = content.Catalog.State;
        if (state.ContentOf(reference) is not { } here || Registries.DigestIn(state, here, ImageReference.Parse(reference)) is not null)
            return null;
        return here.Members.IsEmpty
            ? DescribeOne(here.Manifest, here.Document)
            : new(here.Manifest, [.. here.Images.Select(one => one.Manifest with { Platform = one.Platform })], VolumesOf(here.Document));
    }

    /// <summary>Only the config names the platform of a single image. A 32-bit image counts as one for the CPUs that run it.</summary>
    private static ImageDescription DescribeOne(Descriptor manifest, ImageDocument document)
    {
        OciPlatform? platform = Platforms.GoName(document.Architecture) switch
        {
            "" => null,
            "386" => new() { Os = document.Os, Architecture = "amd64" },
            "arm" => new() { Os = document.Os, Architecture = "arm64" },
            var architecture => new() { Os = document.Os, Architecture = architecture, Variant = document.Variant },
        };
        return new(manifest, [manifest with { Platform = platform }], VolumesOf(document));
    }

    private static IReadOnlyList<string> VolumesOf(ImageDocument document) => [.. document.Config?.Volumes?.Keys ?? []];

    private static ImageLookup Found(ImageDescription image)
    {
        List<DistributionDescriptor> manifests =
        [
            .. image.Manifests.Where(listed => listed.Platform is not { Os: "unknown" }).Select(listed => new DistributionDescriptor
            {
                MediaType = listed.MediaType, Digest = listed.Digest, Size = listed.Size,
                Platform = listed.Platform is { } its
                    ? new() { Os = its.Os, Architecture = Platforms.GoName(its.Architecture), Variant = its.Variant }
                    : null,
            }),
        ];
        return new()
        {
            Digest = image.Manifest.Digest, Manifests = manifests, Volumes = image.Volumes,
            Platforms = manifests.Exists(listed => listed.Platform is null) ? [] : [.. manifests.Select(listed => listed.Platform!)],
        };
    }

    private static ImageLookupOutcome OutcomeOf(ImageException failure) => failure switch
    {
        { Fault: ImageFault.NotFound or ImageFault.Invalid } => ImageLookupOutcome.NotFound,
        { Fault: ImageFault.Denied } => ImageLookupOutcome.Refused,
        { IsRateLimit: true } => ImageLookupOutcome.Limited,
        _ => ImageLookupOutcome.Unavailable,
    };

    private RegistryCall Call(ImageReference name, RegistryAuth credentials) =>
        registries.ForPull(name, credentials) with { Host = registries.Host with { Attempts = Attempts, MaxRetryAfter = MaxRetryAfter } };
}
