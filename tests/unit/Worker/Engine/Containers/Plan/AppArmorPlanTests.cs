using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class AppArmorPlanTests
{
    [Theory]
    [InlineData("apparmor=unconfined", false, "")]
    [InlineData("apparmor=mine", true, "")]
    [InlineData("apparmor=mine", false, "AppArmor profile 'mine' cannot be applied, because AppArmor is not enabled on this host")]
    [InlineData("apparmor", true, "the name of an AppArmor profile needs 1 to 255 printable characters")]
    [InlineData("apparmor=a\nb", true, "the name of an AppArmor profile needs 1 to 255 printable characters")]
    public void A_profile_needs_a_name_and_a_host_with_AppArmor(string option, bool enabled, string problem)
    {
        var problems = new List<Problem>();
        AppArmorPlan.Check(
            new() { SecurityOpt = [option] }, new() { Cpus = 1, Hostname = "h", CgroupParent = "/", AppArmor = enabled }, problems);
        Assert.Equal(problem, string.Concat(problems.Select(p => p.Message)));
    }

    [Theory]
    [InlineData("unconfined", "disabled")]
    [InlineData("mine", "localhost/mine")]
    public void A_services_mode_carries_the_profile(string profile, string mode)
    {
        var options = AppArmorModes.Create(profile);
        Assert.Equal((mode, profile), (options.Mode, AppArmorModes.ProfileOf(new() { AppArmor = options })));
    }
}
