using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Engine;

[JsonNames]
public enum ImageLookupOutcome
{
    [JsonStringEnumMemberName("found")] Found,
    [JsonStringEnumMemberName("not-found")] NotFound,

    /// <summary>401 or 403. Docker Hub also responds so for a repository that does not exist.</summary>
    [JsonStringEnumMemberName("refused")] Refused,

    /// <summary>429.</summary>
    [JsonStringEnumMemberName("limited")] Limited,

    /// <summary>A server error, an unusable response, or none.</summary>
    [JsonStringEnumMemberName("unavailable")] Unavailable,
}

/// <summary>Response of <c>GET /orch/images/{name}/lookup</c>: the image that a name leads to, or the reason why that is unknown.</summary>
public sealed record ImageLookup
{
    /// <summary>The route at which a manager asks one node.</summary>
    public const string NodeRoute = "/orch/node/image";

    public ImageLookupOutcome Outcome { get; init; }

    /// <summary>The reason of a failure. With an image that was found without a login, it is the refusal of that login.</summary>
    public string? Error { get; init; }

    /// <summary>The registry gave no response at all, as on a host without access to it.</summary>
    public bool IsSilent { get; init; }

    /// <summary>The registry works, and refuses the request by a rule of its own, as Harbor does for a vulnerable image (412).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsRejected { get; init; }

    /// <summary>The lookup has failed, but a node has built or loaded the image, or reaches its registry.</summary>
    public bool IsOnNodes { get; init; }

    /// <summary>The image was built or loaded on this host, so no registry was asked.</summary>
    public bool IsLocal { get; init; }

    public string Digest { get; init => field = value ?? ""; } = "";

    /// <summary>Empty if the image runs everywhere, or if <see cref="Manifests"/> is.</summary>
    public IReadOnlyList<DistributionPlatform> Platforms { get; init => field = value ?? []; } = [];

    /// <summary>The manifest for each platform. It may be empty if the caller knew the digest, and the volumes are then unknown.</summary>
    public IReadOnlyList<DistributionDescriptor> Manifests { get; init => field = value ?? []; } = [];

    /// <summary>The paths that the image declares as volumes.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    [JsonIgnore] public bool IsFound => Outcome == ImageLookupOutcome.Found;

    /// <summary>Whether two indexes give each of the nodes' architectures the same image.</summary>
    public bool HasSameImages(ImageLookup other, IReadOnlyCollection<string> architectures)
    {
        var images = ListImages(this);
        return images.Count > 0 && images.SetEquals(ListImages(other));

        HashSet<string> ListImages(ImageLookup lookup) =>
        [
            .. lookup.Manifests.Where(manifest => manifest.Platform is not { } platform
                || (platform.Os == HostPlatform.Os && architectures.Contains(platform.Architecture))).Select(manifest => manifest.Digest),
        ];
    }
}
