using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Validation;

/// <summary>Finds the limits of block I/O that are invalid on every host.</summary>
public static class IoLimitValidation
{
    /// <summary>Each problem names the member of <see cref="HostConfig"/>.</summary>
    public static IEnumerable<Problem> Problems(HostConfig host)
    {
        if (host.BlkioWeight != 0 && host.BlkioWeight is < 10 or > 1000)
            yield return new("BlkioWeight", "Range of blkio weight is from 10 to 1000");
        foreach (var device in host.BlkioWeightDevice)
        {
            if (!device.Path.StartsWith('/'))
                yield return new("BlkioWeightDevice", $"bad format for device path: '{device.Path}' is not absolute");
            if (device.Weight is < 10 or > 1000)
                yield return new(
                    "BlkioWeightDevice", $"invalid weight {device.Weight} for device {device.Path}: the range is from 10 to 1000");
        }
        foreach (var (field, devices) in Throttles(host))
        {
            foreach (var device in devices)
            {
                if (!device.Path.StartsWith('/'))
                    yield return new(field, $"bad format for device path: '{device.Path}' is not absolute");
                if (device.Rate <= 0)
                    yield return new(field, $"invalid rate {device.Rate} for device {device.Path}: it must be a positive number");
            }
        }
    }

    public static (string Field, IReadOnlyList<ThrottleDevice> Devices)[] Throttles(HostConfig host) =>
    [
        ("BlkioDeviceReadBps", host.BlkioDeviceReadBps), ("BlkioDeviceWriteBps", host.BlkioDeviceWriteBps),
        ("BlkioDeviceReadIOps", host.BlkioDeviceReadIops), ("BlkioDeviceWriteIOps", host.BlkioDeviceWriteIops),
    ];
}
