using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Templates;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Chooses the node of a one-off command, and collects what that node needs. The command stands beside one slot of its service: it has that
/// slot's volumes, and so runs where they are. It is no task, so no plan of the leader counts, stops or moves it.
/// </summary>
internal static class OneOffPlan
{
    private const int NameDigits = 12;

    /// <param name="self">The manager that was asked, which is preferred to other nodes without a task.</param>
    /// <exception cref="ApiException">409: the command cannot run now.</exception>
    internal static OneOffOrder Plan(ClusterState state, Service service, OneOffRequest request, TaskId id, NodeId self)
    {
        var template = WithOverrides(service.Spec.TaskTemplate.WithPinnedImage(), request);
        var container = template.ContainerSpec ?? new();
        if (container.Mounts.FirstOrDefault(mount => mount.Type == "cluster") is { } shared)
            throw Refuse(service, $"only tasks can mount the cluster volume {shared.Source}. Use \"orch exec\"");
        var running = state.Tasks.OfService(service.Id).Where(task => task.IsLive && task.MayRun);
        var beside = running.FirstOrDefault(task => task.IsServing && IsUp(state, task.NodeId)) ?? running.FirstOrDefault();
        var task = new ServiceTask
        {
            Id = id, Spec = template, ServiceId = service.Id, ServiceName = service.Spec.Name, SpecVersion = service.SpecVersion,
            Slot = beside?.Slot ?? (service.Spec.Mode.IsGlobal ? 0 : 1),
            NetworksAttachments = [.. template.Networks.Select(config => Attach(state, service, config.Target))],
        };
        var owned = SlotVolumes.For(task).Select(mounted => state.Volumes.GetValueOrDefault(mounted.Name)).OfType<OwnedVolume>()
            .Where(volume => beside is null || state.VolumeIndex.IsUsedBy(volume.Name, service.Id, task.Slot)).ToList();
        var node = owned.Count > 0 ? FindPrimary(state, service, owned) : FindLocalData(state, service, task, beside);
        if (node is not null && FindProblem(state, task, node) is { } problem)
            throw Refuse(service, $"its volumes are on node {Name(node)}, which {problem}");
        if (node is null && SharedFolderRules.MountedBy(state, task).FirstOrDefault() is { } folder)
            node = beside is null ? FindPrimary(state, service, [folder]) : state.Nodes.GetValueOrDefault(beside.NodeId);
        node ??= Choose(state, service, task, [beside?.NodeId ?? self, self]);
        return new()
        {
            Name = service.Spec.Name + AccessTablePlan.OneOffInfix + id.Value[..NameDigits],
            Request = request,
            Assignment = new()
            {
                Task = task with { NodeId = node.Id }, ServiceLabels = service.Spec.Labels,
                IsPreview = StackLifetime.IsOfPreview(state, service.Spec.Labels),
            },
            Secrets = FindPayloads(state, container.Secrets.Select(reference => reference.SecretId)),
            Configs = FindPayloads(state, container.Configs.Select(reference => reference.ConfigId)),
            Login = state.RegistryLogins.GetValueOrDefault(service.Id)?.For(service, template)?.Credentials,
            OwnedVolumes = [.. owned.Select(volume => volume.Name)],
            Notices = [.. ListNotices(service)],
        };
    }

    internal static OneOffPermit CreatePermit(OneOffOrder order, DateTimeOffset now)
    {
        var task = order.Assignment.Task;
        return new(order.Name, task.ServiceId, task.NodeId, ImageNames.For(task.Spec), now + OneOffPermit.Validity)
        {
            Networks = [.. task.NetworksAttachments.Where(network => network.Network is null).Select(network => network.NetworkId)],
        };
    }

    /// <summary>The values are no templates.</summary>
    private static TaskSpec WithOverrides(TaskSpec template, OneOffRequest request)
    {
        if (template.ContainerSpec is not { } container)
            return template;
        var given = (request.Env ?? []).Reverse().Select(TaskTemplates.Escape);
        var env = given.UnionBy(container.Env.Reverse(), variable => variable.Split('=', 2)[0], StringComparer.Ordinal).Reverse();
        return template with { ContainerSpec = container with { Env = [.. env], User = request.User ?? container.User } };
    }

    private static IEnumerable<string> ListNotices(Service service)
    {
        if (ResourceDemand.From(service.Spec.TaskTemplate).Any())
            yield return "The command does not get the devices that the service reserves.";
        if (service.Migration?.Hold == MigrationHold.Failed)
            yield return DeployText.DescribeFailedMigration(service);
    }

    private static NetworkAttachment Attach(ClusterState state, Service service, string target) =>
        state.Networks.GetValueOrDefault(new(target)) is { ConfigFrom: not null } network
            ? throw Refuse(service, $"only tasks can use network {network.Name}, which has each node's own settings. Use \"orch exec\"")
            : new()
            {
                NetworkId = new(target),
                Network = PredefinedNetworks.Find(target) is { } predefined ? new() { Id = predefined.Id, Name = predefined.Name } : null,
            };

    private static Node FindPrimary(ClusterState state, Service service, List<OwnedVolume> owned)
    {
        foreach (var volume in owned)
        {
            var reason = volume.PrimaryIfUp(state) is null ? $"is on node {VolumeReasons.Hostname(state, volume.Primary)}, which is down"
                : volume.Primary != owned[0].Primary ? $"is on another node than {owned[0].Title}"
                : volume.IsMountableOn(volume.Primary) ? null
                : "is being moved, restored or put in place";
            if (reason is not null)
                throw Refuse(service, $"{volume.Title} {reason}. See \"orch {(volume.IsListed ? "volume ls" : "problems")}\"");
        }

        return state.Nodes[owned[0].Primary];
    }

    /// <summary>The node with the slot's volumes that have no owner. Null: any node will do.</summary>
    private static Node? FindLocalData(ClusterState state, Service service, ServiceTask task, ServiceTask? beside)
    {
        // A plugin's volume may be a disk that only one node at a time can mount.
        if (beside is not null && VolumeMounts.All(task.Spec).Any(mount => mount.Source is { Length: > 0 }))
            return state.Nodes.GetValueOrDefault(beside.NodeId);
        if (!LocalVolumes.Names(task.Spec).Any())
            return null;
        var known = SlotVolumes.For(task)
                .Select(mounted => VolumeClaims.FindFormerNode(state, task, mounted) ?? SeededVolumes.Find(state, task, mounted)?.Node)
                .FirstOrDefault(found => found is not null)
            ?? state.Tasks.OfService(service.Id).LastOrDefault(former => former.Status.ContainerStatus is not null)?.NodeId;
        return known is { } id ? state.Nodes.GetValueOrDefault(id) : null;
    }

    /// <summary>A node with a task has the image, and so do most managers.</summary>
    private static Node Choose(ClusterState state, Service service, ServiceTask task, IEnumerable<NodeId> preferred)
    {
        var nodes = preferred.Select(state.Nodes.GetValueOrDefault).OfType<Node>().Concat(state.Nodes.Values)
            .Where(node => node.TakesTasks);
        return nodes.FirstOrDefault(node => FindProblem(state, task, node) is null) ?? throw Refuse(service,
            (nodes.FirstOrDefault(node => NodeFit.Allows(node, task.Spec)) ?? nodes.FirstOrDefault()) is { } nearest
                ? $"no active node fits. For example, node {Name(nearest)} {FindProblem(state, task, nearest)}"
                : "no node is active");
    }

    /// <summary>The constraints hold for a command too: they may be there to keep the service's secrets from a node.</summary>
    private static string? FindProblem(ClusterState state, ServiceTask task, Node node) =>
        !IsUp(state, node.Id) ? "is down"
        : !NodeFit.Allows(node, task.Spec) ? "does not meet the service's constraints or platforms"
        : task.NetworksAttachments.Select(attachment => state.Networks.GetValueOrDefault(attachment.NetworkId))
            .FirstOrDefault(network => network is not null && !EncryptedNetworks.CanHave(state, node, network)) is { } encrypted
            ? $"cannot encrypt network {encrypted.Name}"
        : null;

    private static List<AssignedPayload> FindPayloads(ClusterState state, IEnumerable<string> ids) =>
        [.. ids.Distinct(StringComparer.Ordinal).Select(state.FindPayload).OfType<StoredPayload>().Select(AssignedPayload.From)];

    private static bool IsUp(ClusterState state, NodeId node) => state.Nodes.GetValueOrDefault(node)?.Status.State == NodeState.Ready;

    private static string Name(Node node) => node.Description?.Hostname ?? node.Id.Value;

    private static ApiException Refuse(Service service, string reason) => new(409, $"no command can run in {service.Spec.Name}: {reason}");
}
