using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Images;

/// <summary>An architecture whose nodes could run an image, and have fewer than two copies of it.</summary>
/// <param name="Candidates">The nodes that may take the next copy, the best first.</param>
internal sealed record ImageShortage(string Architecture, int Copies, IReadOnlyList<NodeId> Candidates);

/// <summary>Decides which nodes get a registry's image without a task: of those that could run it, two of each architecture.</summary>
/// <param name="Candidates">The nodes whose failures still matter.</param>
/// <param name="IsWaiting">A task is getting the image. The copy waits, because the task's node will have one.</param>
internal sealed record PulledImagePlan(
    IReadOnlyList<(NodeId Node, ImageFetchRequest Request)> Fetch, IReadOnlyList<NodeId> Candidates, bool IsWaiting)
{
    private const int Copies = 2;

    /// <summary>An image that no node can take is not offered to all of them.</summary>
    private const int MaxCandidates = 3;

    /// <summary>The candidates are the best of a sample, so that a plan does not read all tasks of a large service.</summary>
    private const int MaxCompared = 64;

    /// <param name="isDelayed">Whether the node has failed to get the image a short time ago.</param>
    internal static PulledImagePlan Plan(
        ClusterState state, ReplicatedImage image, IReadOnlyList<Service> services, List<ImageShortage> shortages,
        Func<NodeId, bool> isDelayed)
    {
        var tasks = new ImageTasks(state, image.Name, services.Select(service => service.Id));
        var present = services.Where(service => ImageNames.For(service.Spec.TaskTemplate) == image.Name).ToList();
        var login = present.Select(state.LoginOf).FirstOrDefault(stored => stored is not null);
        var idle = shortages.FindAll(shortage => !IsOn(tasks.Pulling, shortage));

        // No registry is asked for a version that only a rollback would need.
        var due = idle.FindAll(shortage => present.Count > 0 || HasSource(shortage));
        var fetch =
            from shortage in due
            from node in shortage.Candidates.Where(node => !isDelayed(node)).OrderBy(node => image.FailureOn(node) is not null).Take(1)
            select (node, CreateRequest(shortage));
        return new([.. fetch], [.. due.SelectMany(shortage => shortage.Candidates)], idle.Count < shortages.Count);

        // A node without a task gets the login only if it has to ask the registry.
        ImageFetchRequest CreateRequest(ImageShortage shortage) =>
            new(image.Name) { IsCopy = true, Login = HasSource(shortage) && image.Failures.Count == 0 ? null : login };

        bool HasSource(ImageShortage shortage) => shortage.Copies > 0 || IsOn(tasks.Prepared, shortage);

        bool IsOn(IEnumerable<ServiceTask> some, ImageShortage shortage) =>
            some.Any(task => PulledImages.ArchitectureOf(state.Nodes[task.NodeId]) == shortage.Architecture);
    }

    /// <summary>It reads the nodes only for an architecture that lacks a copy, and only until it has a sample of them.</summary>
    /// <param name="specs">The specs that name the image. They need not be stored yet.</param>
    internal static List<ImageShortage> ListShortages(ClusterState state, ReplicatedImage image, IReadOnlyList<ServiceSpec> specs)
    {
        var holders = ImageHolders.Ready(state, image).ToLookup(PulledImages.ArchitectureOf, StringComparer.Ordinal);
        var tests = specs.Select(spec => Prepare(spec.TaskTemplate.Placement)).ToList();
        var lacking = state.NodeIndex.Architectures.Keys
            .Where(architecture => holders[architecture].Count() < Copies && ListNodes(architecture).Any(IsAllowed)).ToList();
        if (lacking.Count == 0)
            return [];
        var services = specs.Select(spec => state.ServiceIndex.Named(spec.Name)?.Id).OfType<ServiceId>().Order().ToList();
        var prepared = TakeSome(new ImageTasks(state, image.Name, services).Prepared.Select(task => task.NodeId));
        var running = TakeSome(services.SelectMany(id => state.Tasks.IndexFor(id).LiveByNode.Keys));
        var users = prepared.Union(running).Select(state.Nodes.GetValueOrDefault).OfType<Node>().Where(IsAvailable)
            .ToLookup(PulledImages.ArchitectureOf, StringComparer.Ordinal);
        return lacking.ConvertAll(
            architecture => new ImageShortage(architecture, holders[architecture].Count(), [.. Choose(architecture)]));

        IEnumerable<Node> ListNodes(string architecture) => ImageCopyPlan.Rotated(state, image.Name)
            .Where(node => IsAvailable(node) && PulledImages.ArchitectureOf(node) == architecture);

        // A node that has the image, or will need it, spends no space on the copy.
        IEnumerable<NodeId> Choose(string architecture) => ListNodes(architecture).Where(MayTakeCopy).Take(MaxCompared)
            .UnionBy(users[architecture].Where(MayTakeCopy), node => node.Id)
            .OrderBy(node => !prepared.Contains(node.Id)).ThenBy(node => !running.Contains(node.Id))
            .ThenBy(IsShortOfSpace).ThenBy(node => !node.TakesTasks).Take(MaxCandidates).Select(node => node.Id);

        bool IsAllowed(Node node) => tests.Exists(allows => allows(node));

        bool MayTakeCopy(Node node) => IsAllowed(node) && ImageSourcePlan.CanServe(node) && !image.Holders.Contains(node.Id);

        static HashSet<NodeId> TakeSome(IEnumerable<NodeId> nodes) => [.. nodes.Distinct().Take(MaxCompared)];
    }

    /// <summary>The services for which the node may take a copy of the image. It passes over all services.</summary>
    internal static List<ServiceId> ListServices(ClusterState state, ReplicatedImage image, NodeId node)
    {
        var services = state.Services.Values.Where(service => ImageNames.For(state, service).Contains(image.Name)).ToList();
        var shortages = ListShortages(state, image, services.ConvertAll(service => service.Spec));
        return shortages.Exists(shortage => shortage.Candidates.Contains(node)) ? services.ConvertAll(service => service.Id) : [];
    }

    private static bool IsAvailable(Node node) => node is { Status.State: NodeState.Ready, Spec.Availability: not NodeAvailability.Drain };

    private static bool IsShortOfSpace(Node node) =>
        node.Status.Conditions.Any(condition => condition.Type is ConditionTypes.DiskPressure or ConditionTypes.DiskFull);

    /// <summary>As <see cref="NodeFit.Allows"/>, but it parses the constraints once for all nodes.</summary>
    private static Func<Node, bool> Prepare(Placement? placement)
    {
        var constraints = (placement?.Constraints ?? []).Select(text => PlacementConstraint.Parse(text, out _)).ToList();
        return node => constraints.TrueForAll(constraint => constraint?.Holds(node) ?? false)
            && NodeFit.HasPlatform(placement?.Platforms ?? [], node);
    }
}
