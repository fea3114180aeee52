using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>Applies CDI edits to a container's OCI spec. Device nodes are not here: <see cref="HostDevices"/> looks them up.</summary>
internal static class CdiPlan
{
    /// <summary>For a hook that has no timeout of its own, in seconds. A hook that hangs would keep a thread of the shim.</summary>
    internal const int HookTimeout = 120;

    internal static OciSpec Apply(OciSpec spec, IReadOnlyList<CdiEdits> edits)
    {
        if (edits.Count == 0)
            return spec;

        // After the container's own mounts, which would hide them; a mount of the user on the same path stays.
        var mounts = edits.SelectMany(edit => edit.Mounts).Select(Mount)
            .ExceptBy(spec.Mounts.Select(mount => mount.Destination), mount => mount.Destination, StringComparer.Ordinal)
            .OrderBy(mount => mount.Destination.Count(c => c == '/'));
        var hooks = edits.SelectMany(edit => edit.Hooks).ToLookup(hook => hook.HookName, Hook, StringComparer.Ordinal);
        return spec with
        {
            Process = Apply(spec.Process, edits),
            Mounts = [.. spec.Mounts, .. mounts],
            Hooks = hooks.Count == 0 ? null : new()
            {
                Prestart = [.. hooks["prestart"]],
                CreateRuntime = [.. hooks["createRuntime"]],
                CreateContainer = [.. hooks["createContainer"]],
                StartContainer = [.. hooks["startContainer"]],
                Poststart = [.. hooks["poststart"]],
                Poststop = [.. hooks["poststop"]],
            },
        };
    }

    /// <summary>A variable of the edits replaces the container's, and the last one of a name wins. Group 0 is never added.</summary>
    internal static OciProcess Apply(OciProcess process, IReadOnlyList<CdiEdits> edits) => edits.Count == 0 ? process : process with
    {
        Env = [.. Plan.EnvironmentPlan.Replace([.. process.Env], [.. edits.SelectMany(edit => edit.Env)])],
        User = process.User with
        {
            AdditionalGids = [.. process.User.AdditionalGids.Union(edits.SelectMany(edit => edit.AdditionalGids).Where(gid => gid != 0))],
        },
    };

    private static OciMount Mount(CdiMount mount)
    {
        var isBind = mount.Type is null or "" or "bind" or "none";
        ImmutableArray<string> options = [.. mount.Options];
        return new()
        {
            Destination = mount.ContainerPath.TrimEnd('/'),
            Source = mount.HostPath,
            Type = isBind ? "bind" : mount.Type,
            Options = isBind && !options.Any(option => option is "bind" or "rbind") ? options.Add("rbind") : options,
        };
    }

    private static OciHook Hook(CdiHook hook) => new()
    {
        Path = hook.Path, Args = [.. hook.Args], Env = hook.Env?.ToImmutableArray(), Timeout = hook.Timeout ?? HookTimeout,
    };
}
