using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.PeerDownloads;
using Orchestrator.Worker.Images.Trust;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Pulls images from registries and pushes images to them.</summary>
internal sealed class Registries(ImageStorage content, RegistryClientSettings atStart, ImageMetrics metrics) : IDisposable
{
    /// <summary>
    /// The longest <c>Retry-After</c> that a task's pull waits for. With a longer one it fails, and <c>service ps</c> shows the next
    /// attempt.
    /// </summary>
    private static readonly TimeSpan MaxTaskRetryAfter = TimeSpan.FromSeconds(2);

    /// <summary>The time that a request without a digest may wait for a registry.</summary>
    private static readonly TimeSpan PinTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time that a task may wait to learn whether its tag has moved.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(5);

    private readonly BlobDownloads downloads = new(atStart.Options.MaxDownloads);
    private readonly Lock setting = new();
    private volatile RegistryClientSettings host = atStart;

    /// <summary>The present settings.</summary>
    internal RegistryClientSettings Host => host;

    internal ImageLookups Lookups => LazyInitializer.EnsureInitialized(ref field, () => new(content, this));

    /// <summary>Calls after this one use the new settings.</summary>
    internal void Use(RegistryOptions options)
    {
        lock (setting)
            host = host with { Options = options };
        downloads.SetLimit(options.MaxDownloads);
    }

    /// <summary>Sets which registries are the cluster's own, and how to connect to them; null: none is.</summary>
    /// <param name="mirror">The same for registries that the cluster's own one mirrors.</param>
    internal void UseCluster(Func<string, RpcConnect?>? cluster, Func<string, RpcConnect?>? mirror)
    {
        lock (setting)
            host = host with { Cluster = cluster ?? (_ => null), ClusterMirror = mirror ?? (_ => null) };
    }

    /// <summary>Sets how to connect to the members of the cluster; null: this host is in none.</summary>
    internal void UseNodes(Func<string, string, RpcConnect>? members)
    {
        lock (setting)
            host = host with { Members = members };
    }

    /// <summary>An error if the operator demands a signature for the image, and none was checked when it was pulled.</summary>
    internal ImageException? Unsigned(StoredImage image, string reference) =>
        SignatureCheck.Problem(content.Catalog.State, image, reference, host.Options.TrustRoot, content.Signed);

    /// <summary>Pulls an image from its registry and returns its ID.</summary>
    internal Task<string> PullAsync(
        string reference, RegistryAuth credentials, IProgress<ProgressMessage> progress, CancellationToken stop,
        PullOptions? choice = null) =>
        PullAsync(reference, name => ForPull(name, credentials), progress, stop, choice);

    /// <summary>
    /// Pulls an image for a task. Asks the cluster's managers first, because an image that was built where a stack is deployed is in no
    /// registry.
    /// </summary>
    internal Task PullForTaskAsync(string reference, ImmutableArray<RegistryEndpoint> managers, RegistryAuth credentials,
        CancellationToken stop) => PullAsync(
        reference,
        name => ForPull(name, credentials) with
        {
            // Managers do not pass on signatures.
            Endpoints = [.. DemandsSignature(name) ? [] : managers, .. host.ForPull(name.Domain)],
            Host = host with { MaxRetryAfter = MaxTaskRetryAfter },
        },
        NoProgress.Progress, stop);

    internal bool DemandsSignature(ImageReference name) => !TrustKey.For(name, host.Options.TrustRoot).IsEmpty;

    /// <summary>Pulls an image from the first manager that has it. The caller has checked that it needs no signature.</summary>
    internal Task PullFromManagersAsync(string reference, ImmutableArray<RegistryEndpoint> managers, CancellationToken stop) =>
        managers.IsEmpty
            ? throw ImageException.NotFound(reference)
            : PullAsync(reference, _ => new(host, managers, [], RegistryAuth.Anonymous), NoProgress.Progress, stop);

    /// <summary>Pulls an image from the first of these nodes that has it.</summary>
    internal Task PullFromPeersAsync(string reference, ImageLocations from, PullOptions choice, CancellationToken stop)
    {
        if (DemandsSignature(ImageReference.Parse(reference)))
            throw new ImageException(ImageFault.Denied, "this host demands a signature for it, which only a registry can give");
        ImmutableArray<RegistryEndpoint> peers = host.Members is { } connect ? [.. PeerImagePaths.Endpoints(reference, from, connect)] : [];
        return peers.IsEmpty
            ? throw new ImageException(ImageFault.NotFound, "no ready node has it")
            : PullAsync(reference, _ => new(host, peers, [], RegistryAuth.Anonymous), NoProgress.Progress, stop, choice);
    }

    /// <summary>Pulls every tag of a repository.</summary>
    internal async Task PullAllAsync(
        string repository, RegistryAuth credentials, IProgress<ProgressMessage> progress, CancellationToken stop,
        PullOptions? choice = null)
    {
        var name = ImageReference.Parse(repository);
        var tags = await Own(name, "pull", credentials).RunAsync(session => TagPages.ReadAsync(session, name, stop), stop);
        foreach (var tag in tags)
            await PullAsync(name.WithTag(tag).Canonical, credentials, progress, stop, choice);
    }

    /// <summary>Pushes an image to the registry in its name; without a tag, every tag of the repository on this host.</summary>
    /// <param name="platform">Push only the image for this platform; null: all that the image has.</param>
    internal Task PushAsync(
        string repository, string? tag, RegistryAuth credentials, IProgress<ProgressMessage> progress, CancellationToken stop,
        OciPlatform? platform = null) =>
        metrics.Actions.MeasureAsync(ImageMetrics.Push, () => SendAsync(repository, tag, credentials, progress, platform, stop));

    /// <returns>The number of names that were pushed.</returns>
    private async Task<int> SendAsync(
        string repository, string? tag, RegistryAuth credentials, IProgress<ProgressMessage> progress, OciPlatform? platform,
        CancellationToken stop)
    {
        var name = ImageReference.Parse(tag is null ? repository : $"{repository}:{tag}");
        if (name.Digest is not null)
            throw ImageException.Invalid("cannot push a digest reference");
        var state = content.Catalog.State;
        ImmutableArray<ImageReference> names = tag is null
            ? [.. state.Names.Keys.Select(ImageReference.Parse).Where(n => n.Repository == name.Repository && n.Tag is not null)]
            : state.Names.ContainsKey(name.Canonical) ? [name] : [];
        if (names.IsEmpty)
            throw new ImageException(ImageFault.NotFound,
                $"An image does not exist locally with the tag: {(tag is null ? name.FamiliarRepository : name.Familiar)}");
        progress.Report(ProgressMessage.State($"The push refers to repository [{name.Repository}]"));
        try
        {
            foreach (var one in names)
            {
                using var scope = content.Pins.Open();
                await Own(name, "pull,push", credentials).RunAsync(async session =>
                {
                    await new ImagePush(content, session, host, scope, progress)
                        .RunAsync(one, state.Images[state.Names[one.Canonical]].Demand(platform, one.Familiar), stop);
                    return true;
                }, stop);
            }

            return names.Length;
        }
        finally
        {
            await Task.Run(content.Collect, CancellationToken.None); // removes the layers that were compressed for the push
        }
    }

    /// <summary>Returns the digest that the tag leads to now; null if neither the registry nor this host knows it.</summary>
    internal async Task<ResolvedTag?> PinAsync(string reference, RegistryAuth credentials, CancellationToken stop)
    {
        if (content.Find(reference) is { } found && (found.Id == reference || found.Id == Digests.Sha256 + reference))
            return null; // the name is the image's ID, which needs no digest
        if (await Lookups.LookUpAsync(reference, credentials, known: null, PinTimeout, stop) is { IsFound: true } lookup)
            return new(lookup.Digest);
        return PulledDigest(reference) is { } digest ? new(digest, IsOutdated: true) : null;
    }

    /// <summary>Whether the name is a tag without a digest, and this host's image of that name is one that a registry had.</summary>
    internal bool IsPulledTag(string reference) =>
        ImageReference.TryParse(reference, out var name, out _) && name!.Digest is null && PulledDigest(reference) is not null;

    /// <summary>Pulls a tag that this host has from its registry, if it has moved there.</summary>
    internal async Task RefreshAsync(string reference, RegistryAuth credentials, CancellationToken stop)
    {
        var pulled = PulledDigest(reference);
        var now = await Lookups.LookUpAsync(reference, credentials, pulled, RefreshTimeout, stop);
        if (now.IsFound && now.Digest != pulled)
            await PullForTaskAsync(reference, [], credentials, stop);
    }

    private string? PulledDigest(string reference)
    {
        var state = content.Catalog.State;
        return state.ImageOf(reference) is { } here ? DigestIn(state, here, ImageReference.Parse(reference)) : null;
    }

    /// <summary>The digest with which this host pulled the image from a repository or pushed it there; null if it did neither.</summary>
    internal static string? DigestIn(CatalogState state, StoredImage image, ImageReference repository) =>
        state.NamesOf(image.Id).Select(ImageReference.Parse)
            .FirstOrDefault(n => n.Digest is not null && n.Repository == repository.Repository)?.Digest;

    /// <summary>Asks whether a name with a digest can be pulled, from one of the managers or else from its registry.</summary>
    /// <exception cref="ImageException">It cannot.</exception>
    internal Task DemandAvailableAsync(ImageReference name, ImmutableArray<RegistryEndpoint> managers, CancellationToken stop)
    {
        var call = ForPull(name, RegistryAuth.Anonymous) with
        {
            Endpoints = [.. managers, .. host.ForPull(name.Domain)], Host = host with { MaxRetryAfter = MaxTaskRetryAfter },
        };
        return call.RunAsync(async session =>
        {
            var manifests = new Manifests(session, name);
            return await manifests.DigestAsync(stop) ?? (await manifests.HeadAsync(stop)).Descriptor.Digest;
        }, stop);
    }

    /// <summary>Sends the credentials to a registry; throws if they are refused.</summary>
    internal Task LogInAsync(RegistryAuth credentials, CancellationToken stop)
    {
        var domain = ImageReference.Parse($"{RegistryNames.Parse(credentials.ServerAddress)}/any").Domain;
        return new RegistryCall(host, host.Own(domain), [], credentials).RunAsync(async session =>
        {
            using var response = await session.SendAsync(HttpMethod.Get, "v2/", null, stop);
            await session.CheckAsync(response, $"login to {domain}", stop);
            return true;
        }, stop);
    }

    /// <summary>Describes the manifest that a name leads to in its registry.</summary>
    internal Task<ListedManifest> DescribeManifestAsync(string reference, RegistryAuth credentials, CancellationToken stop)
    {
        var name = ImageReference.Parse(reference);
        return Own(name, "pull", credentials).RunAsync(session => ManifestLists.DescribeAsync(session, name, stop), stop);
    }

    /// <summary>Pushes a list of manifests that the registry has already. Returns the list's digest.</summary>
    internal Task<string> PushListAsync(string reference, ManifestList list, RegistryAuth credentials, CancellationToken stop)
    {
        var name = ImageReference.Parse(reference);
        return Own(name, "pull,push", credentials)
            .RunAsync(session => new ManifestLists(session, name, host, content.Blobs).PushAsync(list, stop), stop);
    }

    /// <summary>Searches Docker Hub, or the registry before the term's first slash.</summary>
    internal Task<IReadOnlyList<ImageSearchResult>> SearchAsync(string term, int limit, RegistryAuth credentials, CancellationToken stop)
    {
        var (domain, words) = RegistrySearch.Split(term);
        return new RegistryCall(host, host.Own(domain), [], credentials)
            .RunAsync(session => RegistrySearch.RunAsync(session, domain, words, limit, stop), stop);
    }

    /// <summary>The build cache with this name. Mirrors are not asked: they may have yesterday's.</summary>
    internal CacheRepository CacheIn(ImageReference name, RegistryAuth credentials, Pins.Scope scope) =>
        new(content, downloads, rights => Own(name, rights, credentials), name, scope);

    /// <summary>Gets a plugin from its registry.</summary>
    internal Task<T> WithPluginAsync<T>(ImageReference name, RegistryAuth credentials, IProgress<ProgressMessage> progress,
        Func<PluginImage, Task<T>> use, CancellationToken stop) =>
        OfPluginAsync(name, "pull", credentials, progress, use, stop);

    /// <summary>Pushes a plugin to the registry in its name.</summary>
    /// <inheritdoc cref="PluginImage.PushAsync"/>
    internal Task PushPluginAsync(
        ImageReference name, Func<string, byte[]> config, string layerPath, RegistryAuth credentials, IProgress<ProgressMessage> progress,
        CancellationToken stop) =>
        OfPluginAsync(name, "pull,push", credentials, progress, async image =>
        {
            progress.Report(ProgressMessage.State($"The push refers to repository [{name.Repository}]"));
            await image.PushAsync(config, layerPath, stop);
            return true;
        }, stop);

    public void Dispose() => downloads.Dispose();

    private async Task<T> OfPluginAsync<T>(
        ImageReference name, string actions, RegistryAuth credentials, IProgress<ProgressMessage> progress, Func<PluginImage, Task<T>> use,
        CancellationToken stop)
    {
        try
        {
            using var scope = content.Pins.Open();
            var call = Own(name, actions, credentials) with { Scopes = [$"repository(plugin):{name.Path}:{actions}"] };
            return await call.RunAsync(session => use(new PluginImage(content, session, host, scope, name) { Progress = progress }), stop);
        }
        finally
        {
            await Task.Run(content.Collect, CancellationToken.None); // no image has the plugin's blobs
        }
    }

    private async Task<string> PullAsync(
        string reference, Func<ImageReference, RegistryCall> call, IProgress<ProgressMessage> progress, CancellationToken stop,
        PullOptions? choice = null)
    {
        var name = ImageReference.Parse(reference);
        return await metrics.Actions.MeasureAsync(ImageMetrics.Pull, () => content.CollectOnFailureAsync(async () =>
        {
            using var scope = content.Pins.Open();
            var registry = call(name);
            using var members = new LayerNodes([.. registry.Endpoints.Where(e => e is { Member: not null, Peer: null })], registry.Host);
            return await registry.RunAsync(
                session => new ImagePull(content, downloads, session, registry.Host, scope)
                {
                    Progress = progress,
                    Members = session.Endpoint is { Member: not null, Peer: null } ? members : null,
                    Choice = choice ?? PullOptions.Default,
                    Fetched = Lookups.ListFetched(name),
                }.RunAsync(name, stop), stop);
        }));
    }

    internal RegistryCall ForPull(ImageReference name, RegistryAuth credentials) =>
        new(host, host.ForPull(name.Domain), Scope(name, "pull"), credentials);

    /// <summary>A call for the cluster's mirror of a registry. It is anonymous, because the mirror gives everybody what it gets.</summary>
    /// <param name="address">The address at which the registry is called; empty: its own.</param>
    internal RegistryCall ForMirror(ImageReference name, string address) => new(
        host with { MaxRetryAfter = MaxTaskRetryAfter },
        address.Length > 0 ? [RegistryPlan.At(name.Domain, address, host.Options)] : RegistryPlan.Own(name.Domain, host.Options),
        Scope(name, "pull"), RegistryAuth.Anonymous);

    /// <summary>A call to the registry in the name, not to its mirrors.</summary>
    private RegistryCall Own(ImageReference name, string actions, RegistryAuth credentials) =>
        new(host, host.Own(name.Domain), Scope(name, actions), credentials);

    private static ImmutableArray<string> Scope(ImageReference name, string actions) => [$"repository:{name.Path}:{actions}"];
}
