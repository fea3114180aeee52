using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the key <c>blkio_config</c>. The validation of the spec checks the paths and ranges.</summary>
internal static class BlockIoParser
{
    internal static BlockIoLimits? Read(MapReader body)
    {
        if (body.Map("blkio_config") is not { } map)
            return null;
        var limits = new BlockIoLimits
        {
            Weight = Weight(map),
            DeviceWeights = map.Mappings("weight_device", "path", device => new WeightDevice
            {
                Path = device.Text("path") ?? "", Weight = Weight(device),
            }),
            ReadBps = Rates(map, "device_read_bps"),
            WriteBps = Rates(map, "device_write_bps"),
            ReadIops = Rates(map, "device_read_iops"),
            WriteIops = Rates(map, "device_write_iops"),
        };
        map.Close();
        return body.IsRefused("blkio_config") ? null : limits;
    }

    private static int Weight(MapReader map) => int.CreateSaturating(map.Integer("weight") ?? 0);

    private static List<ThrottleDevice> Rates(MapReader map, string key) =>
        map.Mappings(key, "path", device => new ThrottleDevice { Path = device.Text("path") ?? "", Rate = device.Bytes("rate") ?? 0 });
}
