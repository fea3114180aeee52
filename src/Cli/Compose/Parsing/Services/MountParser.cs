using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's key <c>volumes</c>, in its short and long forms.</summary>
/// <param name="declared">The names in the top-level <c>volumes</c>.</param>
internal sealed class MountParser(ParserContext context, HashSet<string> declared, MapReader body)
{
    private readonly string subject = $"{body.Subject}.volumes";

    internal List<Mount> Read()
    {
        var mounts = new List<Mount>();
        foreach (var item in body.Items("volumes"))
        {
            var mount = item switch
            {
                ScalarNode { IsNull: false } scalar => Short(scalar),
                MappingNode map => Long(body.Nested(map, "volumes")),
                _ => null,
            };
            if (mount is not null)
                mounts.Add(mount);
            else if (item is not (ScalarNode { IsNull: false } or MappingNode))
                body.Wrong(item, "volumes", "a list of SOURCE:TARGET");
        }
        foreach (var twice in mounts.GroupBy(m => m.Target, StringComparer.Ordinal).Where(g => g.Count() > 1))
            context.Problems.Add(body.Take("volumes")!.At, $"{subject} mounts '{twice.Key}' more than once");
        return mounts;
    }

    /// <summary>
    /// <c>SOURCE:TARGET[:OPTION,…]</c>. A source that begins with '.', '/' or '~' is a path of the host; any other is a volume's name.
    /// </summary>
    private Mount? Short(ScalarNode node)
    {
        var parts = node.Text.Split(':');
        if (parts.Length == 1)
        {
            return node.Text.StartsWith('/')
                ? new Mount { Type = "volume", Target = node.Text }
                : Fail(node.At, $"{subject}: '{node.Text}' is neither SOURCE:TARGET nor an absolute path in the container");
        }
        if (parts.Length > 3)
            return Fail(node.At, $"{subject}: '{node.Text}' has too many ':': write SOURCE:TARGET or SOURCE:TARGET:ro");
        var (source, target) = (parts[0], parts[1]);
        if (source.Length == 0)
            return Fail(node.At, $"{subject}: '{node.Text}' has no source before the ':'{(node.Form == ScalarForm.Filled ? ": its variables are empty or not set" : "")}");
        if (!target.StartsWith('/'))
            return Fail(node.At, $"{subject}: '{target}' is not an absolute path in the container");
        var isPath = source is ['.' or '/' or '~', ..];
        var mount = isPath
            ? new Mount { Type = "bind", Source = ShortSource(node, source), Target = target }
            : new Mount { Type = "volume", Source = source, Target = target };
        foreach (var option in parts.Length == 3 ? parts[2].Split(',') : [])
        {
            if ((isPath ? BindWith(mount, option) : VolumeWith(mount, option)) is { } with)
                mount = with;
            else
                context.Problems.Warn($"{node.At}: {subject}: the unknown option '{option}' in '{node.Text}' is ignored, as in Compose");
        }
        return isPath ? mount : Named(node.At, source, mount);
    }

    private string ShortSource(ScalarNode node, string source) =>
        context.Paths.AddBind(source, node.WasRelative, new(node.At) { MayCreate = true });

    private static Mount? BindWith(Mount mount, string option) => option switch
    {
        "ro" => mount with { ReadOnly = true },
        "rw" or "" or "z" or "Z" or "cached" or "delegated" or "consistent" => mount,
        "private" or "rprivate" or "shared" or "rshared" or "slave" or "rslave" =>
            mount with { BindOptions = new BindOptions { Propagation = option } },
        _ => null,
    };

    private static Mount? VolumeWith(Mount mount, string option) => option switch
    {
        "ro" or "rw" => mount with { ReadOnly = option == "ro" },
        "nocopy" => mount with { VolumeOptions = new VolumeOptions { NoCopy = true } },
        "" or "z" or "Z" or "cached" or "delegated" or "consistent" => mount,
        _ => null,
    };

    private Mount? Long(MapReader map)
    {
        var type = map.OneOf("type", "bind", "tmpfs", "volume", "npipe", "cluster", "image");
        if (map.Lacks("type"))
            context.Problems.Add(map.At, $"{subject} needs a 'type': bind, volume or tmpfs");
        var source = map.Text("source") ?? map.Text("src");
        var target = map.Text("target") ?? map.Text("dst") ?? map.Text("destination");
        var readOnly = map.Flag("read_only") ?? false;
        map.TextOrNumber("consistency");
        var bind = map.Map("bind") is { } b ? Bind(b) : null;
        var tmpfs = map.Map("tmpfs") is { } t ? Tmpfs(t) : null;
        var volume = map.Map("volume") is { } v ? Volume(v) : null;
        var path = Extension(map) with { MayCreate = bind is { CreateMountpoint: true } };
        map.Refuse("image", "does not work yet: an image cannot be mounted");
        map.Close();
        if (type is null || map.IsRefused("source", "src", "target", "dst", "destination"))
            return null;
        if (type is not ("bind" or "tmpfs" or "volume" or ClusterMounts.Type))
            return Fail(map.At, $"{subject}: mounts of type {type} do not work");
        if (target is null || !target.StartsWith('/'))
            return Fail(map.At, $"{subject} needs a 'target', an absolute path in the container");
        foreach (var (key, given) in new[] { ("bind", bind is not null), ("tmpfs", tmpfs is not null), ("volume", volume is not null) })
        {
            if (given && key != type)
                context.Problems.Add(map.At, $"{subject} is of type {type}, so the key '{key}' has no effect");
        }

        CheckExtension(path, type, source);
        if (type == "volume")
            context.Paths.Add($"{body.Subject}:{target}", path);
        var mount = new Mount { Type = type, Target = target, ReadOnly = readOnly };
        var isRelative = source is [not '/', ..] || (map.Take("source") ?? map.Take("src")) is ScalarNode { WasRelative: true };
        return (type, source) switch
        {
            ("volume", null) => mount with { VolumeOptions = volume },
            ("volume", _) => Named(map.At, source, mount with { Source = source, VolumeOptions = volume }),
            (ClusterMounts.Type, null) => Fail(map.At, $"{subject} needs a 'source', a volume or group:NAME"),
            (ClusterMounts.Type, _) when ClusterMounts.GroupOf(source) is not null => mount with { Source = source },
            (ClusterMounts.Type, _) => Named(map.At, source, mount with { Source = source }),
            ("tmpfs", null) => mount with { TmpfsOptions = tmpfs },
            ("tmpfs", _) => Fail(map.At, $"{subject}: a tmpfs has no 'source'"),
            (_, null) => Fail(map.At, $"{subject} needs a 'source', a path on the host"),
            _ => mount with { Source = context.Paths.AddBind(source, isRelative, path), BindOptions = bind },
        };
    }

    private ComposePath Extension(MapReader map)
    {
        if (map.Map(ComposeNames.Extension) is not { } keys)
            return new(map.At);
        return new(map.At)
        {
            Sync = keys.Take("sync") is null ? null : [.. keys.ScalarOrScalars("sync").Select(SyncedName)],
            MovedFrom = keys.Text("moved_from") is [_, ..] former ? context.Paths.Normalize(former) : null,
            IsShared = keys.Flag("shared") ?? false,
            Settings = VolumeExtensionParser.ReadSettings(keys),
        };
    }

    /// <summary>As a manifest names it. <c>.</c> stands for the whole source.</summary>
    private string SyncedName(ScalarNode node)
    {
        var parts = node.Text.Split('/').Where(part => part is not ("" or ".")).ToList();
        var isOutside = node.Text is "" or ['/', ..] || parts.Contains("..");
        if (isOutside || node.Text.Contains('*', StringComparison.Ordinal))
            context.Problems.Add(node.At, $"{subject}.x-orch.sync: expected a path inside the source, without '*', not '{node.Text}'");
        return string.Join('/', parts);
    }

    private void CheckExtension(ComposePath path, string type, string? source)
    {
        var problem = (type, source, path) switch
        {
            ("bind", _, _) => null,
            (_, _, { Sync: not null }) => "x-orch.sync applies only to bind mounts",
            ("volume", null, { MovedFrom: not null }) => "x-orch.moved_from needs a source: give the volume a name",
            ("volume", null, _) => null,
            (_, _, { Settings.Count: > 0 }) => "x-orch here is for bind mounts and anonymous volumes; set a named volume's in 'volumes'",
            (not "volume", _, { IsShared: true } or { MovedFrom: not null }) => $"a mount of type {type} does not support x-orch",
            _ => null,
        };
        if (problem is not null)
            context.Problems.Add(path.At, $"{subject}: {problem}");
    }

    private static BindOptions? Bind(MapReader map)
    {
        var options = new BindOptions
        {
            Propagation = map.OneOf("propagation", "private", "rprivate", "shared", "rshared", "slave", "rslave"),
            CreateMountpoint = map.Flag("create_host_path") ?? false,
        };
        options = BindRecursion.Apply(options, map.OneOf("recursive", "enabled", "disabled", "writable", "readonly")) ?? options;
        map.Take("selinux");
        map.Close();
        return options == new BindOptions() ? null : options;
    }

    private static TmpfsOptions? Tmpfs(MapReader map)
    {
        var options = new TmpfsOptions
        {
            SizeBytes = map.Bytes("size") ?? 0, Mode = map.Parse("mode", FileModeParser.Octal, ScalarType.Number) ?? 0,
        };
        map.Close();
        return options == new TmpfsOptions() ? null : options;
    }

    private static VolumeOptions? Volume(MapReader map)
    {
        var options = new VolumeOptions { NoCopy = map.Flag("nocopy") ?? false, Subpath = map.Text("subpath") };
        map.Refuse("labels", "does not work here: put the labels on the volume's entry in the top-level 'volumes'");
        map.Close();
        return options is { NoCopy: false, Subpath: null } ? null : options;
    }

    private Mount? Named(SourceLocation at, string name, Mount mount) => declared.Contains(name)
        ? mount
        : Fail(at, $"{subject}: the file does not declare the volume '{name}'"
            + (body.Problems.Suggest(name, declared)
                ?? $"; add it to the top-level 'volumes', or write './{name}' for a folder on the host"));

    private Mount? Fail(SourceLocation at, string message)
    {
        context.Problems.Add(at, message);
        return null;
    }
}
