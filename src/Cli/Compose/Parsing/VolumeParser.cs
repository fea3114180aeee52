using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses one entry of the top-level <c>volumes</c>.</summary>
internal static class VolumeParser
{
    internal static ComposeVolume Read(MapReader body, MappingEntry entry)
    {
        var (external, name) = ExternalParser.Read(body);
        var named = new ComposeVolume
        {
            Key = entry.Key, At = entry.At, External = external, Name = name, Settings = VolumeExtensionParser.Read(body),
        };
        if (external)
        {
            ExternalParser.WarnOfIgnoredKeys(body, "driver", "driver_opts", "labels", ClusterSpecParser.Key);
            return named;
        }

        var volume = named with
        {
            Driver = body.Text("driver"),
            DriverOpts = body.Labels("driver_opts"),
            Labels = body.Labels("labels"),
            ClusterSpec = body.Map(ClusterSpecParser.Key) is { } spec ? ClusterSpecParser.Read(spec) : null,
        };
        body.Close();
        if (volume.Driver is not (null or "" or "local"))
            return volume; // a plugin, which checks its options itself

        foreach (var option in volume.DriverOpts.Keys.Where(o => o is not ("type" or "device" or "o")))
        {
            body.Problems.Add(body.Take("driver_opts")!.At, option == "size"
                ? $"volumes.{entry.Key}.driver_opts.size cannot be enforced on a directory of the host: use type: tmpfs, device: tmpfs, o: size=…"
                : $"volumes.{entry.Key}.driver_opts.{option} is unknown: the driver 'local' has type, device and o");
        }

        return volume;
    }
}
