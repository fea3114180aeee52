using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Tests.Unit.Runtime;
using Orchestrator.Worker.Engine.SharedFolders;

namespace Orchestrator.Tests.Unit.Across;

public sealed class ZeroRangeFilterTests
{
    private const uint Allow = 0x7fff0000, NotPermitted = 0x00050001, NotSupported = 0x0005005f;
    private const ulong KeepSize = 1, PunchHole = 2, ZeroRange = 0x10;

    [Theory]
    [InlineData(null, Allow)]
    [InlineData("""{"defaultAction":"SCMP_ACT_ALLOW"}""", Allow)]
    [InlineData("""{"defaultAction":"SCMP_ACT_ALLOW","syscalls":[{"names":["fallocate"],"action":"SCMP_ACT_ERRNO"}]}""", NotPermitted)]
    [InlineData("""{"defaultAction":"SCMP_ACT_ERRNO","syscalls":[{"names":["read"],"action":"SCMP_ACT_ALLOW"}]}""", NotPermitted)]
    public void Only_the_zeroing_of_a_range_gets_another_verdict_than_the_profile_gives(string? own, uint verdict)
    {
        var profile = own is null ? SeccompProfile.Default : SeccompProfile.Parse(System.Text.Encoding.UTF8.GetBytes(own));
        var rules = ZeroRangeFilter.AddTo(profile.For(new HashSet<string>(), new Version(6, 1), SeccompPlatform.X64));

        Assert.Equal(NotSupported, Run(rules, "fallocate", ZeroRange));
        Assert.Equal(NotSupported, Run(rules, "fallocate", ZeroRange | KeepSize));
        Assert.Equal(verdict, Run(rules, "fallocate", 0));
        Assert.Equal(verdict, Run(rules, "fallocate", PunchHole | KeepSize));
        Assert.Equal(Allow, Run(rules, "read", ZeroRange));
    }

    private static uint Run(OciSeccomp rules, string call, ulong mode)
    {
        var (filter, calls) = (SeccompFilter.Compile(rules, SeccompPlatform.X64), SeccompPlatform.X64.Calls);
        return BpfMachine.Run(filter.Instructions, calls.AuditArchitecture, (uint)calls.Find(call)!.Value, [3, mode]);
    }
}
