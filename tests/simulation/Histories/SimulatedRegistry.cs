using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Histories;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The two images of <see cref="ComposeFile"/>, the nodes that have them, and the manager's responses about them.</summary>
internal sealed class SimulatedRegistry
{
    private static readonly string Digest = "sha256:" + new string('1', 64);

    private readonly HashSet<NodeId> withDatabase = [];

    internal bool IsAway { get; set; }

    internal static IReadOnlyList<string> ListVolumes(string image) => IsDatabase(image) ? ["/app/db"] : [];

    internal bool TryPull(NodeId node, string image)
    {
        if (IsDatabase(image) && !IsAway)
            withDatabase.Add(node);
        return Has(node, image);
    }

    internal ResolvedTag? Resolve(string image) => !IsAway || Has(SimulatedLeader.Id, image) ? new(Digest, IsUnreachable(image)) : null;

    internal void Map(ApiRouter router)
    {
        Map("/orch/images/{name*}/lookup", _ => true, LookUp);
        Map("/orch/images/{name*}/volumes", image => Resolve(image) is not null, ListVolumes);
        Map("/images/{name*}/json", image => Has(SimulatedLeader.Id, image), image => new ImageInspect
        {
            Id = Digest, Config = new() { Volumes = ListVolumes(image).ToDictionary(path => path, _ => new EmptyObject()) },
        });

        void Map<T>(string route, Predicate<string> isKnown, Func<string, T> describe) =>
            router.Map("GET", route, Permission.Deploy, request => isKnown(request.Argument("name"))
                ? request.ReplyAsync(describe(request.Argument("name")))
                : throw new ApiException(404, "no such image"));
    }

    private ImageLookup LookUp(string image) => IsUnreachable(image)
        ? new() { Outcome = ImageLookupOutcome.Unavailable, Error = "the registry is away", IsSilent = true }
        : new() { Digest = Digest, IsLocal = !IsDatabase(image), Manifests = [new() { Digest = Digest }], Volumes = ListVolumes(image) };

    private static bool IsDatabase(string image) => !image.StartsWith(ComposeFile.Image, StringComparison.Ordinal);

    private bool IsUnreachable(string image) => IsAway && IsDatabase(image);

    private bool Has(NodeId node, string image) => !IsDatabase(image) || withDatabase.Contains(node);
}
