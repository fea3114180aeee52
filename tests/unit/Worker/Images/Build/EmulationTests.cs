using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

/// <summary>The texts are those that the kernel shows for Debian's qemu-user-static.</summary>
public sealed class EmulationTests
{
    private const string Arm64 = """
        enabled
        interpreter /usr/libexec/qemu-binfmt/aarch64-binfmt-P
        flags: POCF
        offset 0
        magic 7f454c460201010000000000000000000200b700
        mask ffffffffffffff00fffffffffffffffffeffffff

        """;

    private const string PowerPc = """
        enabled
        interpreter /usr/bin/qemu-ppc64
        flags:
        offset 0
        magic 7f454c4602020100000000000000000000020015
        mask ffffffffffffff00fffffffffffffffffffeffff

        """;

    [Theory]
    [InlineData("linux/arm64", "")]
    [InlineData("linux/ppc64", "this host's emulator /usr/bin/qemu-ppc64 is not in the stage's files: register power with the flag F")]
    [InlineData("linux/ppc64le", "which this host cannot run: install an emulator")]
    [InlineData("linux/arm/v7", "which this host cannot run: install an emulator")]
    [InlineData("linux/toaster", "which this host cannot run: install an emulator")]
    public void A_step_runs_where_the_kernel_has_an_emulator_that_containers_can_use(string platform, string reason)
    {
        ImmutableArray<BinfmtHandler> registered = [BinfmtHandler.Parse("arm", Arm64)!, BinfmtHandler.Parse("power", PowerPc)!];
        var problem = Emulation.Problem(Platforms.Parse(platform), registered, _ => false);
        Assert.Equal(reason.Length == 0, problem is null);
        Assert.Contains(reason, problem ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void An_emulator_without_the_flag_F_may_be_a_file_of_the_stage() =>
        Assert.Null(
            Emulation.Problem(
                Platforms.Parse("linux/ppc64"), [BinfmtHandler.Parse("power", PowerPc)!], path => path == "/usr/bin/qemu-ppc64"));

    [Fact]
    public void What_is_disabled_or_recognised_by_its_name_is_no_emulator()
    {
        Assert.Null(BinfmtHandler.Parse("arm", Arm64.Replace("enabled", "disabled", StringComparison.Ordinal)));
        Assert.Null(BinfmtHandler.Parse("jar", "enabled\ninterpreter /usr/bin/java\nflags: \nextension .jar\n"));
    }
}
