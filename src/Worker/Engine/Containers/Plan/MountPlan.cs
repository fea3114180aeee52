using System.Collections.Frozen;
using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>A directory or file of the host that a container sees.</summary>
/// <param name="Path">The path on the host.</param>
/// <param name="Create">Whether a missing path is created as a directory (<c>Binds</c>). If not, a missing path is an error
/// (<c>Mounts</c>).</param>
/// <param name="Where">The request's field, for error messages.</param>
internal sealed record BindSource(string Path, bool Create, string Where);

/// <summary>A volume that a container asks for.</summary>
internal sealed record VolumeMountRequest
{
    /// <summary>Empty for an anonymous volume.</summary>
    public string Name { get; init; } = "";

    public required string Target { get; init; }
    public bool ReadOnly { get; init; }
    public bool NoCopy { get; init; }
    public string? Subpath { get; init; }
    public string Mode { get; init; } = "";

    /// <summary>Empty: an existing volume's own; for a new one, <c>local</c>.</summary>
    public string Driver { get; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init; } = FrozenDictionary<string, string>.Empty;
    public IReadOnlyDictionary<string, string> Options { get; init; } = FrozenDictionary<string, string>.Empty;
}

/// <summary>A container's own mounts, in addition to those that every container gets.</summary>
internal sealed record MountPlan
{
    /// <summary>Ordered by depth, so that a mount inside another one comes after it.</summary>
    public ImmutableArray<OciMount> Mounts { get; init; } = [];

    public ImmutableArray<BindSource> Sources { get; init; } = [];

    /// <summary>The mounts as inspect shows them.</summary>
    public ImmutableArray<MountPoint> Points { get; init; } = [];

    /// <summary>Named and anonymous volumes from the request's binds and mounts.</summary>
    public ImmutableArray<VolumeMountRequest> Volumes { get; init; } = [];

    /// <summary>The driver of volumes that the image or the request declares without a name (<c>--volume-driver</c>).</summary>
    public string VolumeDriver { get; init; } = "";

    private static readonly string[] Propagations = ["private", "rprivate", "slave", "rslave", "shared", "rshared"];

    internal static MountPlan Build(HostConfig host, List<Problem> problems)
    {
        var found = new List<(OciMount Mount, BindSource? Source, MountPoint Point)>();
        var volumes = new List<VolumeMountRequest>();
        for (var i = 0; i < host.Binds.Count; i++)
            AddBind(host.Binds[i], $"HostConfig.Binds[{i}]", found, volumes, problems);
        volumes = [.. volumes.Select(v => v with { Driver = host.VolumeDriver ?? "" })];
        for (var i = 0; i < host.Mounts.Count; i++)
            AddMount(host.Mounts[i], $"HostConfig.Mounts[{i}]", found, volumes, problems);
        foreach (var (target, options) in host.Tmpfs)
        {
            const string where = "HostConfig.Tmpfs";
            ImmutableArray<string> words = [.. options.Split(',', StringSplitOptions.RemoveEmptyEntries)];
            if (CheckOptions(words, where, problems) & CheckTarget(target, where, problems))
                found.Add((Tmpfs(target, words), null, TmpfsPoint(target)));
        }

        var paths = found.Select(f => f.Mount.Destination).Concat(volumes.Select(v => v.Target));
        foreach (var twice in paths.GroupBy(p => p, StringComparer.Ordinal).Where(g => g.Count() > 1))
            problems.Add(new Problem("HostConfig.Mounts", $"Duplicate mount point: {twice.Key}"));

        var ordered = found.OrderBy(f => f.Mount.Destination.Count(c => c == '/')).ToList();
        return new MountPlan
        {
            Mounts = [.. ordered.Select(f => f.Mount)],
            Sources = [.. ordered.Where(f => f.Source is not null).Select(f => f.Source!)],
            Points = [.. ordered.Select(f => f.Point)],
            Volumes = [.. volumes],
            VolumeDriver = host.VolumeDriver ?? "",
        };
    }

    /// <summary><c>SOURCE:TARGET[:ro,rw,z,Z,PROPAGATION]</c>, <c>VOLUME:TARGET[:ro,rw,z,Z,nocopy]</c> or <c>TARGET</c></summary>
    private static void AddBind(
        string text, string where, List<(OciMount, BindSource?, MountPoint)> found, List<VolumeMountRequest> volumes,
        List<Problem> problems)
    {
        var parts = text.Split(':');
        if (parts is [['/', ..] only])
        {
            if (CheckTarget(only, where, problems))
                volumes.Add(new VolumeMountRequest { Target = Clean(only) });
            return;
        }

        if (parts.Length is < 2 or > 3 || parts[0].Length == 0)
        {
            problems.Add(new Problem(where, $"invalid volume specification: '{text}'"));
            return;
        }

        if (!CheckTarget(parts[1], where, problems))
            return;
        if (!parts[0].StartsWith('/'))
        {
            AddNamed(parts, where, volumes, problems);
            return;
        }

        var bind = new BindRequest(parts[0], parts[1], where) { Mode = parts.Length == 3 ? parts[2] : "" };
        foreach (var option in parts.Length == 3 ? parts[2].Split(',') : [])
        {
            if (option is "ro" or "readonly")
                bind = bind with { ReadOnly = true };
            else if (Propagations.Contains(option))
                bind = bind with { Propagation = option };
            else if (option is not ("rw" or "z" or "Z"))
            {
                problems.Add(new Problem(where, $"invalid mode: {parts[2]}"));
                return;
            }
        }

        Add(bind, found);
    }

    private static void AddNamed(string[] parts, string where, List<VolumeMountRequest> volumes, List<Problem> problems)
    {
        VolumeRequestPlan.CheckName(parts[0], where, problems);
        var options = parts.Length == 3 ? parts[2].Split(',') : [];
        if (options.Any(o => o is not ("ro" or "readonly" or "rw" or "z" or "Z" or "nocopy")))
            problems.Add(new Problem(where, $"invalid mount config for type \"volume\": invalid mode: {parts[2]}"));
        volumes.Add(new VolumeMountRequest
        {
            Name = parts[0],
            Target = Clean(parts[1]),
            ReadOnly = options.Any(o => o is "ro" or "readonly"),
            NoCopy = options.Contains("nocopy"),
            Mode = parts.Length == 3 ? parts[2] : "z",
        });
    }

    private static void AddVolume(Mount mount, string where, List<VolumeMountRequest> volumes, List<Problem> problems)
    {
        var options = mount.VolumeOptions;
        if (!string.IsNullOrEmpty(mount.Source))
            VolumeRequestPlan.CheckName(mount.Source, where, problems);
        if (mount.BindOptions is not null || mount.TmpfsOptions is not null)
            problems.Add(new Problem(where, $"invalid mount config for type \"volume\": {(mount.BindOptions is null ? "TmpfsOptions" : "BindOptions")} are for mounts of another type"));
        VolumeRequestPlan.CheckOptions(
            options?.DriverConfig?.Name, options?.DriverConfig?.Options ?? FrozenDictionary<string, string>.Empty, where, problems);
        if (options?.Subpath is { Length: > 0 } subpath && (subpath.StartsWith('/') || subpath.Split('/').Contains("..")))
            problems.Add(
                new Problem(
                    where, $"invalid mount config for type \"volume\": '{subpath}': subpath must be a relative path within the volume"));
        volumes.Add(new VolumeMountRequest
        {
            Name = mount.Source ?? "",
            Driver = options?.DriverConfig?.Name ?? "",
            Target = Clean(mount.Target),
            ReadOnly = mount.ReadOnly,
            NoCopy = options?.NoCopy ?? false,
            Subpath = string.IsNullOrEmpty(options?.Subpath) ? null : options.Subpath,
            Mode = "z",
            Labels = options?.Labels ?? FrozenDictionary<string, string>.Empty,
            Options = options?.DriverConfig?.Options ?? FrozenDictionary<string, string>.Empty,
        });
    }

    private static void AddMount(
        Mount mount, string where, List<(OciMount, BindSource?, MountPoint)> found, List<VolumeMountRequest> volumes,
        List<Problem> problems)
    {
        var missing = mount.Target.Length == 0 ? "Target" : mount.Type == "bind" && string.IsNullOrEmpty(mount.Source) ? "Source" : null;
        if (missing is not null)
            problems.Add(new Problem(where, $"invalid mount config for type \"{mount.Type}\": field {missing} must not be empty"));
        if (missing is not null || !CheckTarget(mount.Target, where, problems))
            return;
        switch (mount.Type)
        {
            case "bind":
                var propagation = string.IsNullOrEmpty(mount.BindOptions?.Propagation) ? "rprivate" : mount.BindOptions.Propagation;
                if (mount.Source is not ['/', ..])
                    problems.Add(
                        new Problem(where,
                            $"invalid mount config for type \"bind\": invalid mount path: '{mount.Source}' mount path must be absolute"));
                else if (!Propagations.Contains(propagation))
                    problems.Add(new Problem(where, $"invalid mount config for type \"bind\": invalid propagation mode: {propagation}"));
                else
                {
                    Add(new(mount.Source, mount.Target, where)
                    {
                        ReadOnly = mount.ReadOnly,
                        Propagation = propagation,
                        Submounts = BindMounts.SubmountsOf(mount.BindOptions),
                        Creates = mount.BindOptions?.CreateMountpoint ?? false,
                    }, found);
                }

                break;
            case "tmpfs":
                if (!string.IsNullOrEmpty(mount.Source))
                    problems.Add(new Problem(where, "invalid mount config for type \"tmpfs\": field Source must not be specified"));
                var options = new List<string>();
                if (mount.ReadOnly)
                    options.Add("ro");
                if (mount.TmpfsOptions is { Mode: > 0 and var mode })
                    options.Add("mode=" + Convert.ToString(mode, 8));
                if (mount.TmpfsOptions is { SizeBytes: > 0 and var size })
                    options.Add($"size={size}");
                var asked = mount.TmpfsOptions?.Options.Select(o => string.Join('=', o)).ToList() ?? [];
                CheckOptions(asked, where, problems);
                options.AddRange(asked);
                found.Add((Tmpfs(mount.Target, [.. options]), null, TmpfsPoint(mount.Target)));
                break;
            case "volume":
                AddVolume(mount, where, volumes, problems);
                break;
            default:
                problems.Add(new Problem(where, $"mount type unknown: '{mount.Type}' for {mount.Target}: use bind, volume or tmpfs"));
                break;
        }
    }

    /// <summary>A bind mount as a request asks for it.</summary>
    /// <param name="Where">The member of the request, for errors.</param>
    private sealed record BindRequest(string Source, string Target, string Where)
    {
        /// <summary>The options as the user wrote them.</summary>
        internal string Mode { get; init; } = "";

        internal bool ReadOnly { get; init; }
        internal string Propagation { get; init; } = "rprivate";
        internal Submounts Submounts { get; init; }

        /// <summary>Makes the source if it does not exist.</summary>
        internal bool Creates { get; init; } = true;
    }

    private static void Add(BindRequest bindRequest, List<(OciMount, BindSource?, MountPoint)> found)
    {
        var (source, clean, readOnly) = (bindRequest.Source, Clean(bindRequest.Target), bindRequest.ReadOnly);
        found.Add((
            BindMounts.Create(source, clean, readOnly, bindRequest.Propagation, bindRequest.Submounts),
            new BindSource(source, bindRequest.Creates, bindRequest.Where),
            new MountPoint
            {
                Type = "bind", Source = source, Destination = clean, Mode = bindRequest.Mode, Rw = !readOnly,
                Propagation = bindRequest.Propagation,
            }));
    }

    private static bool CheckOptions(IReadOnlyList<string> words, string where, List<Problem> problems)
    {
        var wrong = words.Select(TmpfsValidation.Problem).OfType<string>().ToList();
        problems.AddRange(wrong.Select(w => new Problem(where, w)));
        return wrong.Count == 0;
    }

    private static OciMount Tmpfs(string target, ImmutableArray<string> options) => new()
    {
        Destination = Clean(target),
        Source = "tmpfs",
        Type = "tmpfs",
        Options = ["noexec", "nosuid", "nodev", "rprivate", .. options],
    };

    private static MountPoint TmpfsPoint(string target) => new() { Type = "tmpfs", Destination = Clean(target), Rw = true };

    private static bool CheckTarget(string target, string where, List<Problem> problems)
    {
        if (!target.StartsWith('/'))
        {
            problems.Add(new Problem(where, $"invalid mount path: '{target}' mount path must be absolute"));
            return false;
        }

        if (Clean(target) == "/")
        {
            problems.Add(new Problem(where, "invalid specification: destination can't be '/'"));
            return false;
        }

        return true;
    }

    internal static string Clean(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
