using System.Globalization;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Histories;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The two images of <see cref="ComposeFile"/>, the nodes that have them, and the manager's responses about them.</summary>
internal sealed class SimulatedRegistry
{
    private readonly HashSet<(NodeId Node, int Pushed)> withDatabase = [];

    internal bool IsAway { get; set; }

    /// <summary>The step that has pushed the database's present image. That number is its digest.</summary>
    internal int Pushed { get; set; }

    internal static IReadOnlyList<string> ListVolumes(string image) => IsDatabase(image) ? ["/app/db"] : [];

    /// <summary>Null for the other image.</summary>
    internal static int? PushedAt(TaskSpec spec) => ParseDigest(spec.WithPinnedImage().ContainerSpec!.Image);

    internal bool TryPull(NodeId node, string image)
    {
        if (IsDatabase(image) && !IsAway)
            withDatabase.Add((node, ParseDigest(image) ?? Pushed));
        return Has(node, image);
    }

    internal ResolvedTag? Resolve(string image) =>
        !IsAway || Has(SimulatedLeader.Id, image) ? new(DigestOf(image), IsUnreachable(image)) : null;

    internal void Map(ApiRouter router)
    {
        Map("/orch/images/{name*}/lookup", _ => true, LookUp);
        Map("/orch/images/{name*}/volumes", image => Resolve(image) is not null, ListVolumes);
        Map("/images/{name*}/json", image => Has(SimulatedLeader.Id, image), image => new ImageInspect
        {
            Id = DigestOf(image), Config = new() { Volumes = ListVolumes(image).ToDictionary(path => path, _ => new EmptyObject()) },
        });

        void Map<T>(string route, Predicate<string> isKnown, Func<string, T> describe) =>
            router.Map("GET", route, Permission.Deploy, request => isKnown(request.Argument("name"))
                ? request.ReplyAsync(describe(request.Argument("name")))
                : throw new ApiException(404, "no such image"));
    }

    private ImageLookup LookUp(string image) => IsUnreachable(image)
        ? new() { Outcome = ImageLookupOutcome.Unavailable, Error = "the registry is away", IsSilent = true }
        : new()
        {
            Digest = DigestOf(image), IsLocal = !IsDatabase(image), Manifests = [new() { Digest = DigestOf(image) }],
            Volumes = ListVolumes(image),
        };

    private static int? ParseDigest(string image) =>
        IsDatabase(image) && image.Split("@sha256:") is [_, var digits] ? int.Parse(digits, CultureInfo.InvariantCulture) : null;

    private string DigestOf(string image) =>
        string.Create(CultureInfo.InvariantCulture, $"sha256:{(IsDatabase(image) ? ParseDigest(image) ?? Pushed : 9999):D64}");

    private static bool IsDatabase(string image) => !image.StartsWith(ComposeFile.Image, StringComparison.Ordinal);

    private bool IsUnreachable(string image) => IsAway && IsDatabase(image);

    private bool Has(NodeId node, string image) => !IsDatabase(image)
        || withDatabase.Any(copy => copy.Node == node && copy.Pushed == (ParseDigest(image) ?? copy.Pushed));
}
