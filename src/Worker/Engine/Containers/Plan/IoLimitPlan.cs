using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Limits of block I/O. Devices are named by their nodes on the host, and numbered when the container starts.</summary>
internal static class IoLimitPlan
{
    /// <summary>The device nodes that are named, each with the field that names it.</summary>
    internal static IEnumerable<(string Field, string Path)> Devices(HostConfig host) =>
        host.BlkioWeightDevice.Select(d => ("BlkioWeightDevice", d.Path))
            .Concat(IoLimitValidation.Throttles(host).SelectMany(t => t.Devices.Select(d => (t.Field, d.Path))));

    /// <param name="numbers">Major and minor of every device that is named.</param>
    internal static OciBlockIo? Build(HostConfig host, ImmutableDictionary<string, (uint Major, uint Minor)> numbers)
    {
        if (host.BlkioWeight == 0 && !Devices(host).Any())
            return null;
        ImmutableArray<OciThrottle> Rates(IEnumerable<ThrottleDevice> devices) =>
            [.. devices.Select(
                d => new OciThrottle { Major = numbers[d.Path].Major, Minor = numbers[d.Path].Minor, Rate = (ulong)d.Rate })];
        return new OciBlockIo
        {
            Weight = host.BlkioWeight > 0 ? (ushort)host.BlkioWeight : null,
            WeightDevice = [.. host.BlkioWeightDevice.Select(
                d => new OciWeightDevice { Major = numbers[d.Path].Major, Minor = numbers[d.Path].Minor, Weight = (ushort)d.Weight })],
            ThrottleReadBpsDevice = Rates(host.BlkioDeviceReadBps),
            ThrottleWriteBpsDevice = Rates(host.BlkioDeviceWriteBps),
            ThrottleReadIopsDevice = Rates(host.BlkioDeviceReadIops),
            ThrottleWriteIopsDevice = Rates(host.BlkioDeviceWriteIops),
        };
    }
}
