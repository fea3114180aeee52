using Orchestrator.Cli.Compose.Values;
using Orchestrator.Cli.Local;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>
/// <c>--mount</c>: <c>type=bind,source=/a,target=/b,readonly</c>, <c>type=volume,source=data,target=/d</c> or
/// <c>type=tmpfs,target=/t,tmpfs-size=64m,tmpfs-mode=1777</c>.
/// </summary>
internal static class MountFlag
{
    internal static Mount Parse(string text, string folder)
    {
        var fields = new FlagFields("--mount", text);
        var mount = new Mount
        {
            Type = fields.Get("type") ?? "volume",
            Source = fields.Get("source", "src"),
            Target = fields.Get("target", "dst", "destination") ?? "",
            ReadOnly = fields.Switch("readonly", "ro"),
            BindOptions = Bind(fields),
            VolumeOptions = Volume(fields),
            TmpfsOptions = Tmpfs(fields),
        };
        foreach (var problem in Problems(mount))
            fields.Fail(problem);
        fields.Check();
        return mount.Type switch
        {
            "bind" => mount with
            {
                Source = ServerPaths.Resolve(mount.Source!, path => Path.GetFullPath(Path.Combine(folder, path))), TmpfsOptions = null,
            },
            "tmpfs" => mount with { BindOptions = null },
            _ => mount,
        };
    }

    private static IEnumerable<string> Problems(Mount mount)
    {
        if (mount.Type is not ("bind" or "volume" or "tmpfs" or "cluster"))
            yield return $"unsupported mount type '{mount.Type}': use type=bind, type=volume, type=tmpfs or type=cluster";
        if (mount is { VolumeOptions: not null, Type: not "volume" })
            yield return $"cannot mix 'volume-*' options with mount type '{mount.Type}'";
        if (mount.Type is "volume" or "cluster" && (mount.BindOptions is not null || mount.TmpfsOptions is not null))
            yield return $"cannot mix '{(mount.BindOptions is null ? "tmpfs" : "bind")}-*' options with mount type '{mount.Type}'";
        if (!mount.Target.StartsWith('/'))
            yield return "target must be an absolute path of the container";
        if (mount is { Type: "bind", Source: null or "" })
            yield return "a bind mount needs a source";
        if (mount is { Type: "tmpfs", Source: not null })
            yield return "a tmpfs has no source";
    }

    private static BindOptions? Bind(FlagFields fields)
    {
        var bind = new BindOptions { Propagation = fields.Get("bind-propagation") };
        if (fields.OneOf("bind-recursive", "enabled", "disabled", "writable", "readonly") is { } recursion)
            bind = BindRecursion.Apply(bind, recursion)!;
        return bind == new BindOptions() ? null : bind;
    }

    private static VolumeOptions? Volume(FlagFields fields)
    {
        var (driver, options) = (fields.Get("volume-driver"), fields.Pairs("volume-opt"));
        var volume = new VolumeOptions
        {
            NoCopy = fields.Switch("volume-nocopy"),
            Subpath = fields.Get("volume-subpath"),
            Labels = fields.Pairs("volume-label"),
            DriverConfig = driver is null && options.Count == 0 ? null : new LogDriver { Name = driver ?? "local", Options = options },
        };
        return volume is { NoCopy: false, Subpath: null, Labels.Count: 0, DriverConfig: null } ? null : volume;
    }

    private static TmpfsOptions? Tmpfs(FlagFields fields)
    {
        var tmpfs = new TmpfsOptions
        {
            SizeBytes = fields.Parse("tmpfs-size", ByteSizes.Parse),
            Mode = fields.Parse("tmpfs-mode", OctalMode),
            Options = [.. fields.All("tmpfs-opt").Select(option => option.Split('=', 2))],
        };
        return tmpfs is { SizeBytes: 0, Mode: 0, Options.Count: 0 } ? null : tmpfs;
    }

    private static Parsed<uint> OctalMode(string text) => text.Length is > 0 and <= 5 && text.All(c => c is >= '0' and <= '7')
        ? Convert.ToUInt32(text, 8)
        : Parsed<uint>.Not($"'{text}' is not a file mode in octal");
}
