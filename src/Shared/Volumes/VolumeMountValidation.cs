using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Volumes;

/// <summary>
/// Checks a service's mount of a volume. Names and options may contain templates, which the node checks once they are filled in.
/// </summary>
internal static class VolumeMountValidation
{
    internal static void Check(ProblemCollector found, Mount mount, string where)
    {
        var name = mount.Source ?? "";
        var template = name.Contains("{{", StringComparison.Ordinal);
        found.When(
            name.Length > 0 && !template && !IsName(name), where,
            $"volume name '{name}' is invalid: letters, digits, '_', '.' and '-', beginning with a letter or digit, at least two; for a directory of the host use type bind and an absolute path");
        found.When(mount.BindOptions is not null, where, $"the volume at '{mount.Target}' must not have bind options");
        found.When(mount.TmpfsOptions is not null, where, $"the volume at '{mount.Target}' must not have tmpfs options");
        if (mount.VolumeOptions is not { } options)
            return;
        CheckContent(found, mount, where);
        if (VolumeDrivers.PluginOf(mount) is not null)
            return; // it checks its options itself
        foreach (var option in (options.DriverConfig?.Options ?? Empty.Map).Keys.Where(o => o is not ("type" or "device" or "o")))
        {
            found.Add(where, option == "size"
                ? $"the option size of the volume at '{mount.Target}' cannot be enforced on a directory of the host: use type=tmpfs, device=tmpfs, o=size=…"
                : $"the option '{option}' of the volume at '{mount.Target}' is unknown: use type, device or o");
        }
    }

    internal static void CheckFiles(ProblemCollector found, Mount mount, string where)
    {
        found.When(!mount.ReadOnly, where, $"the files at '{mount.Target}' must be read-only");
        found.When(
            mount.Source is null || PathMounts.Label(mount, PathMounts.PathLabel) is null, where,
            $"only \"orch stack deploy\" makes a mount of type {PathMounts.FilesType}, such as that at '{mount.Target}'");
        CheckContent(found, mount, where);
    }

    internal static bool IsName(string name) =>
        name.Length is > 1 and <= 255 && char.IsAsciiLetterOrDigit(name[0])
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');

    private static void CheckContent(ProblemCollector found, Mount mount, string where)
    {
        var subpath = mount.VolumeOptions?.Subpath ?? "";
        found.When(
            subpath.StartsWith('/') || subpath.Split('/').Contains(".."), where,
            $"subpath '{subpath}' of the volume at '{mount.Target}' must be relative and stay inside the volume");
        found.When(
            PathMounts.ImageOf(mount) is { } image && !PathMounts.IsImageName(image), where,
            $"the files at '{mount.Target}' must be an image that \"orch stack deploy\" has made");
    }
}
