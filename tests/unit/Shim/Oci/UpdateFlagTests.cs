using System.Text;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Shim.Oci;

public sealed class UpdateFlagTests
{
    private static OciResources Read(params string[] flags) =>
        UpdateFlags.Read(RuntimeArguments.Parse(["update", .. flags, "abc"]),
            path => Encoding.UTF8.GetBytes(path == "-" ? """{"memory":{"limit":5},"devices":[{"allow":true}]}""" : "{"));

    [Fact]
    public void Flags_become_limits_and_absent_ones_stay_absent()
    {
        var resources = Read("--memory", "64m", "--memory-swap=-1", "--cpu-quota", "-1", "--pids-limit", "7", "--blkio-weight", "300");
        Assert.Equal(new OciMemory { Limit = 64 << 20, Swap = -1 }, resources.Memory);
        Assert.Equal(new OciCpu { Quota = -1 }, resources.Cpu);
        Assert.Equal((7L, (ushort)300), (resources.Pids!.Limit, resources.BlockIO!.Weight));
        Assert.Null(Read("--memory", "1gib").Pids);
    }

    [Fact]
    public void A_file_is_read_without_its_devices()
    {
        var resources = Read("--resources", "-");
        Assert.Equal(5, resources.Memory!.Limit);
        Assert.Empty(resources.Devices);
    }

    [Theory]
    [InlineData("--memory much: expected a size such as 64m, or -1", "--memory", "much")]
    [InlineData("--cpu-share -3: expected a number from 0 on", "--cpu-share", "-3")]
    [InlineData("--blkio-weight 5: expected 10 to 1000", "--blkio-weight", "5")]
    public void Wrong_values_name_their_flag(string problem, params string[] flags) =>
        Assert.Equal(problem, Assert.Throws<RuntimeException>(() => Read(flags)).Message);

    [Fact]
    public void A_damaged_file_is_named() =>
        Assert.StartsWith("--resources: ", Assert.Throws<RuntimeException>(() => Read("-r", "x")).Message, StringComparison.Ordinal);
}
