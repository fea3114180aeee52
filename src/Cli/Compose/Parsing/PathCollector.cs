using Orchestrator.Cli.Local;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Collects the <see cref="ComposeFile.Paths"/>. A path has one meaning for all services that mount it.</summary>
internal sealed class PathCollector(ParserContext context)
{
    private readonly Dictionary<string, ComposePath> paths = new(StringComparer.Ordinal);

    internal IReadOnlyDictionary<string, ComposePath> All => paths;

    /// <summary>Returns the absolute source of a bind mount.</summary>
    /// <param name="isRelative">The file has a relative path, which may have been made absolute when another file included it.</param>
    internal string AddBind(string written, bool isRelative, ComposePath path)
    {
        var source = ServerPaths.Resolve(written, context.Absolute);
        Add(source, path with { Place = FindPlace(written, source, isRelative || written is ['.' or '~', ..]) });
        return source;
    }

    /// <summary>A former source as records name it. Anything but a path is the key or the name of a volume.</summary>
    internal string Normalize(string written)
    {
        if (written is not ['.' or '/' or '~', ..])
            return written;
        var source = ServerPaths.Resolve(written, context.Absolute);
        return (FindPlace(written, source, isRelative: written[0] != '/') ?? source).TrimEnd('/');
    }

    internal void Add(string key, ComposePath path)
    {
        if (path is { IsLocal: true, Settings.Count: > 1 })
            context.Problems.Add(path.Settings[VolumeLabels.Data].At, "with \"data: local\" a mount can have no other setting");
        if (!paths.TryGetValue(key, out var known))
        {
            paths[key] = path;
            return;
        }

        if (known.Settings.Count > 0 && path.Settings.Count > 0 && !Texts(known).SetEquals(Texts(path)))
            context.Problems.Add(path.At, $"the mount at {known.At} has different settings for this path: make them match, or keep one");
        if (known.MovedFrom is not null && known.MovedFrom != (path.MovedFrom ?? known.MovedFrom))
            context.Problems.Add(path.At, $"the mount at {known.At} has a different moved_from for this path");
        paths[key] = known with
        {
            MovedFrom = known.MovedFrom ?? path.MovedFrom,
            IsShared = known.IsShared || path.IsShared,
            Sync = known.Sync is null ? path.Sync : [.. known.Sync.Union(path.Sync ?? [], StringComparer.Ordinal)],
            Place = known.Place ?? path.Place,
            MayCreate = known.MayCreate || path.MayCreate,
            Settings = known.Settings.Count > 0 ? known.Settings : path.Settings,
        };
    }

    private static HashSet<(string, string)> Texts(ComposePath path) => [.. path.Settings.Select(pair => (pair.Key, pair.Value.Text))];

    private static string Relative(string folder, string path) => Path.GetRelativePath(folder, path).Replace('\\', '/');

    /// <summary>An absolute path inside the project counts too, because <c>${PWD}/conf</c> means the same as <c>./conf</c>.</summary>
    private string? FindPlace(string written, string source, bool isRelative)
    {
        var folder = Path.GetFullPath(context.Inputs.Folder);
        if (Path.GetPathRoot(folder) == folder)
            return isRelative && !written.StartsWith('/') ? written.TrimEnd('/') : null;
        if (written.StartsWith('/') && OperatingSystem.IsWindows())
            return null;
        var relative = Relative(folder, source);
        if (relative == ".")
            return relative;
        if (relative.Split('/')[0] != ".." && !Path.IsPathRooted(relative))
            return $"./{relative}";
        if (written.StartsWith('~'))
            return $"~/{Relative(context.Inputs.Home, source)}";
        return isRelative ? relative : null;
    }
}
