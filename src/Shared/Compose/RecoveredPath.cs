using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Shared.Compose;

/// <summary>Writes a mount that a deploy has made of a path or an anonymous volume as the stack file had it.</summary>
internal static class RecoveredPath
{
    internal static ComposeNode Write(Mount mount, RecoveredFile file)
    {
        var source = PathMounts.Label(mount, PathMounts.PathLabel) is { } label ? Source(ProjectPath.Parse(label), mount) : null;
        var settings = RecoveredSettings.Volume(mount, file).Add("shared", PathMounts.IsShared(mount));
        if (source is not null && settings.IsEmpty && !$"{source}{mount.Target}".Contains(':', StringComparison.Ordinal))
            return YamlMap.Text($"{source}:{mount.Target}{(mount.ReadOnly ? ":ro" : "")}");
        return new YamlMap().Add("type", source is null ? "volume" : "bind").Add("source", source).Add("target", mount.Target)
            .Add("read_only", mount.ReadOnly).Add(ComposeNames.Extension, settings).Node;
    }

    private static string Source(ProjectPath path, Mount mount) =>
        !path.IsFile && mount.VolumeOptions?.Subpath is { } subpath ? $"{path.Place}/{subpath}" : path.Place;
}
