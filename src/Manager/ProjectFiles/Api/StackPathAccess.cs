using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Api;

/// <summary>The control plane's part in a deploy's questions about paths. The daemon makes the calls to the nodes.</summary>
public sealed class StackPathAccess(ISwarmNode node, AskNodes ask, TimeProvider time)
{
    private readonly ClusterAccess access = new(node, time) { AskNodes = ask };

    /// <summary>The stack in the request's path.</summary>
    /// <exception cref="ApiException">This node is not a manager, or the caller is a deployer of other stacks.</exception>
    public string Admit(ApiRequest request)
    {
        _ = access.Manager;
        return StackApi.Name(request);
    }

    public async Task<StackMounts> ListMountsAsync(ApiRequest request)
    {
        var stack = Admit(request);
        await access.FreshAsync(request.Stop);
        var (state, mounts) = (access.State, ListMounts(access.State, stack));

        // The errors of a failed deploy have hidden its warnings, so the next one names the held changes again.
        return state.Deploys.GetValueOrDefault(stack)?.Status is { HasEnded: true, HasSucceeded: false } or { IsRollback: true }
            ? mounts with { Records = [.. mounts.Records.Select(record => record with { HeldBack = null })] }
            : mounts;
    }

    /// <exception cref="ApiException">The client does not ask what tasks have written, so its deploy could replace their data.</exception>
    public Task<IReadOnlyList<PathReport>> AskAsync(ApiRequest request, PathQuery query) =>
        query.Volumes.Any(volume => volume is { AsksForWrites: false, Changes.Count: > 0 })
            ? throw new ApiException(400, $"this client is older than orch {OldestRelease.Version}: install a newer one")
            : AskAsync(access, request, Admit(request), query);

    /// <summary>Puts the part of the query that the caller may ask to the nodes that it concerns.</summary>
    internal static async Task<IReadOnlyList<PathReport>> AskAsync(ClusterAccess access, ApiRequest request, string stack, PathQuery wanted)
    {
        if (access.AskNodes is not { } askNodes)
            return [];
        var state = access.State;
        var query = request.Deployer is { } deployer ? Restrict(new(state, deployer.Spec), stack, wanted) : wanted;

        // Without a path, only the primaries of volumes that have one are asked.
        var primaries = query.Volumes.Select(volume => state.Volumes.GetValueOrDefault(volume.Name)?.Primary).ToList();
        var asksAll = query.Paths.Count > 0 || primaries.Contains(null);
        List<Node> nodes = [.. state.Nodes.Values.Where(asked => asksAll || primaries.Contains(asked.Id))];
        List<string> withheld = [.. wanted.Paths.Except(query.Paths, StringComparer.Ordinal)];
        var reports = await askNodes(nodes, query with { Stack = stack }, request.Stop);
        return [.. nodes.Zip(reports, (asked, report) => WithNode(asked, report) with { Withheld = withheld })];
    }

    internal static PathReport WithNode(Node asked, PathReport report) =>
        report with { NodeId = asked.Id.Value, Hostname = asked.Description?.Hostname ?? asked.Id.Value };

    /// <summary>A spec that a migration holds back is the service's next one, so it counts. This passes over the owned volumes.</summary>
    internal static StackMounts ListMounts(ClusterState state, string stack)
    {
        var heldBack = state.Deploys.GetValueOrDefault(stack)?.Pending?.Spec.Services ?? [];
        var specs = heldBack.UnionBy(state.ServiceIndex.InStack(stack).Select(service => service.Spec), spec => spec.Name);
        return new()
        {
            VolumesFollow = state.Swarm?.Spec.Orchestration.VolumeData == VolumeDataMode.Follow,
            Services =
            [
                .. specs.Select(spec => new ServiceMounts(spec.Name, ImageNames.For(spec.TaskTemplate))
                {
                    Mounts = VolumeMounts.WithoutSettings(spec.TaskTemplate).ContainerSpec?.Mounts ?? [],
                    IsSpread = state.ServiceIndex.Named(spec.Name) is { } service && SlotVolumes.IsSpread(state, service),
                    HasUnreadImage = StoredMounts.HasUnreadImage(state, spec),
                }),
            ],
            Volumes = StoredMounts.ListVolumes(state, stack),
            Records = StoredMounts.Read(state, stack, specs),
            ResolvesMounts = true, RecordsHeldChanges = true,
        };
    }

    /// <summary>
    /// A deployer learns nothing of a path or a volume that it could not mount, or that its stack does not mount already.
    /// </summary>
    internal static PathQuery Restrict(DeployerScope scope, string stack, PathQuery query)
    {
        var mounted = ListMounts(scope.State, stack).Services.SelectMany(service => service.Mounts).Where(mount => mount.Type == "bind")
            .Select(mount => mount.Source).ToHashSet(StringComparer.Ordinal);
        return new()
        {
            Paths = [.. query.Paths.Where(path => mounted.Contains(path) || MayMount("bind", path))],
            Volumes = [.. query.Volumes.Where(volume => MayMount("volume", volume.Name))],
            DriverVolumes = query.DriverVolumes?.Where(name => MayMount("volume", name)).ToList(),
        };

        bool MayMount(string type, string source) => MountPolicy
            .Refuse(scope, scope.State, new() { Name = stack }, new() { Type = type, Source = source, ReadOnly = true })
            .All(refusal => refusal is null);
    }
}
