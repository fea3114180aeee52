using System.Net;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>Derives the connections of a node's relay from its roles.</summary>
internal static class RelayPlan
{
    /// <summary>The primary mounts its folder too, for one-off commands.</summary>
    internal static bool Mounts(VolumeRole role) => role.Record.Share is { } share && (role.IsPrimary || share.Clients.Contains(role.Node));

    internal static IPEndPoint PortBeside(IPEndPoint cluster) => new(cluster.Address, cluster.Port + SharedFolderMounts.PortOffset);

    /// <param name="serving">The volumes whose server takes clients.</param>
    internal static List<ServedFolder> ListServed(
        IEnumerable<VolumeRole> roles, IReadOnlySet<string> serving, SharePaths paths, DateTimeOffset now) =>
    [
        .. from role in roles
           where role is { IsPrimary: true, Record.Share: not null } && serving.Contains(role.Record.Name)
           select new ServedFolder(role.Record.Id, paths.ServerSocket(role.Record.Name))
           {
               Clients = [role.Node, .. role.Record.Share!.Clients],
               FollowsLoss = IsJustTakenOver(role.Record, now),
           },
    ];

    /// <param name="listen">The address of this node's relay.</param>
    /// <param name="instanceGroup">See <see cref="MountedFolder.InstanceGroup"/>.</param>
    internal static List<MountedFolder> ListMounted(
        IEnumerable<VolumeRole> roles, IPEndPoint listen, SharePaths paths, string instanceGroup) =>
    [
        .. from role in roles.Where(Mounts)
           let address = role.IsPrimary ? ToSelf(listen) : FindPrimary(role)
           select new MountedFolder(role.Record.Id, paths.ClientSocket(role.Record.Name), role.Record.Primary, address?.ToString())
           {
               Volume = role.Record.Name, MountPoint = paths.MountPoint(role.Record.Name), InstanceGroup = instanceGroup,
           },
    ];

    /// <summary>The lost primary's holders of locks have ended when a grace period has passed since the takeover.</summary>
    private static bool IsJustTakenOver(OwnedVolume record, DateTimeOffset now) =>
        record.Origin.Kind == VolumeOriginKind.Failover && !(record.IsActive && now - record.Status.TakenOverAt >= LockLease.ServerWait);

    private static IPEndPoint ToSelf(IPEndPoint listen) =>
        listen.Address.Equals(IPAddress.Any) || listen.Address.Equals(IPAddress.IPv6Any) ? new(IPAddress.Loopback, listen.Port) : listen;

    private static IPEndPoint? FindPrimary(VolumeRole role) =>
        role.Assignment.Addresses?.GetValueOrDefault(role.Record.Primary.Value) is { } text && IPEndPoint.TryParse(text, out var cluster)
            ? PortBeside(cluster)
            : null;
}
