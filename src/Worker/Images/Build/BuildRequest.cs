using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The parameters of <c>POST /build</c>.</summary>
internal sealed record BuildRequest
{
    /// <summary>The build context: a tar, plain or compressed.</summary>
    public required Stream Context { get; init; }

    /// <summary>
    /// The client's name for exactly the files of <see cref="Context"/>, by which a later build can have them without sending them; null:
    /// it gave none.
    /// </summary>
    public string? ContextMark { get; init; }

    /// <summary>The Dockerfile's path in the context.</summary>
    public string DockerfilePath { get; init; } = "Dockerfile";

    /// <summary>The new image's names.</summary>
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>Values for ARG; null means "declared without a value".</summary>
    public ImmutableSortedDictionary<string, string?> BuildArgs { get; init; } = ImmutableSortedDictionary<string, string?>.Empty;

    /// <summary>Labels to add to the new image.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The stage to stop at; the last one when null.</summary>
    public string? Target { get; init; }

    /// <summary>The platforms to build for. Empty: this host's, and base images are taken as this host has them.</summary>
    public ImmutableArray<OciPlatform> Platforms { get; init; } = [];

    /// <summary>The result is an index even if it has only one image.</summary>
    public bool IsIndex { get; init; }

    /// <summary>
    /// The provenance attestation to add to the result; null: only in an index for several platforms, if
    /// <see cref="ProvenanceOptions.IsDefault"/>.
    /// </summary>
    public ProvenanceOptions? Provenance { get; init; }

    /// <summary>
    /// The client expects Docker's classic builder: VOLUME creates its directory, ENV wins over a later ARG, and no stage inherits ARGs.
    /// </summary>
    public bool IsClassic { get; init; }

    /// <summary>A deploy asks for the image. The build reports the digest of its sources, and the clean-up may remove the image.</summary>
    public bool IsForDeploy { get; init; }

    /// <summary>No person has chosen the tags, so they do not keep the image.</summary>
    public bool HasDisposableTags { get; init; }

    /// <summary>Run every step, even if the cache has its result.</summary>
    public bool NoCache { get; init; }

    /// <summary>Names or numbers of stages that do not use the cache.</summary>
    public ImmutableArray<string> NoCacheStages { get; init; } = [];

    /// <summary>Report only the new image's ID.</summary>
    public bool Quiet { get; init; }

    /// <summary>Pull base images even if this host has them.</summary>
    public bool Pull { get; init; }

    /// <summary>The credentials for each registry.</summary>
    public ImmutableDictionary<string, RegistryAuth> Credentials { get; init; } = ImmutableDictionary<string, RegistryAuth>.Empty;

    /// <summary>Network, limits, security and lines for /etc/hosts of RUN steps.</summary>
    public HostConfig Host { get; init; } = new();

    /// <summary>
    /// The entitlements that RUN may ask for beyond an ordinary container: <c>network.host</c>, <c>security.insecure</c>.
    /// </summary>
    public ImmutableHashSet<string> Allowed { get; init; } = [];

    /// <summary>A Git repository, a Dockerfile or an archive on another host that is the context; null: <see cref="Context"/>.</summary>
    public string? Remote { get; init; }

    /// <summary>Other contexts by name: a URL or <c>docker-image://NAME</c>; empty: a folder that is in <see cref="Context"/>.</summary>
    public ImmutableSortedDictionary<string, string> Contexts { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Sockets of SSH agents on this host, by the name that a mount uses.</summary>
    public ImmutableDictionary<string, string> SshAgents { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>
    /// The length of the <see cref="BuildExtras"/> at the beginning of <see cref="Context"/>, or 0 if the context begins without them.
    /// </summary>
    public int ExtrasLength { get; init; }

    /// <summary>Asked for the files, secrets and credentials during the build; null: all of them came with the request.</summary>
    public IBuildClient? Client { get; init; }

    /// <summary>The outputs to make from the result; null: an image with the <see cref="Tags"/>.</summary>
    public ImmutableArray<BuildExport>? Outputs { get; init; }

    /// <summary>Receives an object that keeps the result for other builds until it is disposed; null: the result is not kept.</summary>
    public Action<IDisposable>? Hold { get; init; }

    /// <summary>Caches whose results are used as if this host had built them.</summary>
    public ImmutableArray<CacheLocation> CacheFrom { get; init; } = [];

    /// <summary>The destinations to which the cache is exported after the build.</summary>
    public ImmutableArray<CacheLocation> CacheTo { get; init; } = [];

    /// <summary>Receives events for a client that shows each step by itself; null: the client shows the text.</summary>
    public IProgress<BuildEvent>? Events { get; init; }

    /// <summary>The version control data of the client's folder, as the client reports it: <c>source</c>, <c>revision</c>.</summary>
    public ImmutableSortedDictionary<string, string> SourceControl { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Keeps the results and cache mounts of a deployer's builds from those of others; empty: the shared cache.</summary>
    public string CacheScope { get; init; } = "";

    /// <summary>The deployer has only previews, so no other stack gains from its cache.</summary>
    public bool IsForPreviews { get; init; }

    /// <summary>The steps get a preview's packet rules.</summary>
    public bool IsPreview { get; init; }

    /// <summary>The steps must not reach a cloud's metadata service.</summary>
    public bool ClosesMetadata { get; init; }

    /// <summary>Returns why the build may not use an image, or null; null: it may use all.</summary>
    public Func<string, string?>? RefuseImage { get; init; }

    /// <summary>The reason why the build may not use URLs and Git repositories; null: it may.</summary>
    public string? RemoteRefusal { get; init; }

    /// <summary>The names that the result gets.</summary>
    internal IEnumerable<string> Names => Tags.Concat(Outputs?.SelectMany(o => o.Names) ?? []).Distinct(StringComparer.Ordinal);

    /// <summary>A key of the cache within <see cref="CacheScope"/>.</summary>
    internal string Scoped(string key) => CacheScope.Length == 0 ? key : Caches.BuildCache.Key(key, CacheScope);

    internal bool SkipsCache(Stage stage) => NoCache || NoCacheStages.Any(stage.Is);
}
