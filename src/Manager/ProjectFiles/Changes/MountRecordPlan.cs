using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>Makes the records that a stack has after a change, and what else a deploy learns from them.</summary>
internal static class MountRecordPlan
{
    /// <summary>The records that differ from the stored ones.</summary>
    /// <param name="resolved">Null unless the change is a deploy whose mounts this manager has resolved.</param>
    internal static List<StoredMounts> Plan(ClusterState before, ClusterState after, string stack, MountResolution? resolved)
    {
        var stored = before.Mounts.GetValueOrDefault(stack) ?? new(stack);
        var services = after.ServiceIndex.InStack(stack).Select(service => ServiceMounts.From(service.Spec)).ToList();
        var former = StoredMounts.Read(before, stack);
        var stated = (resolved?.Records ?? [])
            .Select(record => record with { Users = former.Find(old => old.Key == record.Key)?.Users ?? [] });
        var deployed = resolved?.Spec.Services.Select(spec => spec.Name) ?? [];
        var unread = stored.UnreadImages.Except(deployed).Union(resolved?.UnreadImages ?? []).Intersect(services.Select(one => one.Name));
        var next = new StoredMounts(stack)
        {
            Records = MountRecords.Merge([.. stated, .. former], services, StoredMounts.ListVolumes(after, stack))
                .ConvertAll(record => record with { IsWritten = null }),
            UnreadImages = [.. unread.Order(StringComparer.Ordinal)],
        };
        var isSame = next.UnreadImages.SequenceEqual(stored.UnreadImages)
            && ModelJson.Digest(next.Records) == ModelJson.Digest(stored.Records);

        // The volumes of a removed stack are deleted later, so each removal passes over the records of the earlier ones.
        var ended = services.Count > 0 ? [] : before.Mounts.Keys.Where(other => other != stack && HasEnded(before, other));
        return [.. isSame ? Array.Empty<StoredMounts>() : [next], .. ended.Select(other => new StoredMounts(other))];
    }

    /// <summary>Each stack has volumes of its own, also for one folder of the client's machine. This passes over the stacks.</summary>
    /// <param name="deployer">It learns only of its own stacks.</param>
    internal static IEnumerable<string> WarnOfOtherStacks(ClusterState state, string stack, MountResolution resolved, UserSpec? deployer)
    {
        if (resolved.Spec.ExpireAfter is not null)
            return []; // a preview is meant to have its own copy
        var known = (state.Mounts.GetValueOrDefault(stack)?.Records ?? []).Select(record => record.Key);
        return from own in resolved.Records.ExceptBy(known, record => record.Key, StringComparer.Ordinal)
               let other = state.Mounts.Values.Where(mounts => mounts.Stack != stack && deployer?.HasStack(mounts.Stack) != false)
                   .Where(mounts => !StackLifetime.IsPreview(state, mounts.Stack))
                   .FirstOrDefault(mounts => StackNames.HasServices(state, mounts.Stack) && mounts.Records.Any(one => IsSplit(own, one)))
               where other is not null
               select $"WARNING: stack {other.Stack} mounts {own.Source} too, and the two do not share it: each has its own copy. To share "
                   + $"data, mount one volume in both; \"orch stack mounts {ShellQuoting.Quote(other.Stack)}\" has its name";
    }

    /// <summary>
    /// A migration without <c>depends_on</c> needs the new version only of the services that have data, and that do not run its own image.
    /// </summary>
    internal static List<string> ListUpdatedLast(ClusterState state, string stack, StackSpec spec, IReadOnlyList<string> implied)
    {
        if (implied.Count == 0)
            return [];
        var withData = StoredMounts.Read(state, stack).Where(record => record.IsWritten != false).SelectMany(record => record.Users)
            .Where(user => !user.ReadOnly).Select(user => user.Service).ToHashSet(StringComparer.Ordinal);
        var ofMigrations = spec.Services.Where(job => job.Orch is { RunsBeforeDeploy: true })
            .Select(job => ImageNames.For(job.TaskTemplate));
        return
        [
            .. from service in spec.Services
               where implied.Contains(service.Name)
               where state.ServiceIndex.Named(service.Name) is { } present && state.Tasks.IndexFor(present.Id).Counts.Serving > 0
               where !withData.Contains(service.Name) || ofMigrations.Contains(ImageNames.For(service.TaskTemplate))
               select service.Name,
        ];
    }

    private static bool HasEnded(ClusterState state, string stack) =>
        !StackNames.HasServices(state, stack) && StoredMounts.ListVolumes(state, stack).Count == 0;

    private static bool IsSplit(MountRecord own, MountRecord other)
    {
        if (own.Kind != MountKind.Folder && other.Kind != MountKind.Folder)
            return false;
        return own.Locations.Where(path => !path.StartsWith("git:", StringComparison.Ordinal))
            .Any(path => other.Locations.Any(known => ProjectPath.Overlap(path, known)));
    }
}
