using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.AppArmor;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.AppArmor;

public sealed class AppArmorHostTests
{
    private const int UnconfinedPid = 7;
    private static readonly HostConfig Plain = new();

    private readonly HashSet<string> loaded = new(StringComparer.Ordinal) { "mine" };
    private readonly NodeConditions conditions = new(TimeProvider.System);
    private readonly AppArmorHost host;
    private string? unavailableReason;
    private string? parserError;
    private int loads;

    public AppArmorHostTests() =>
        host = new(new(name => loaded.Contains(name), pid => pid == UnconfinedPid, () => unavailableReason, LoadAsync), conditions);

    [Theory]
    [InlineData(null, false, "orch-default")]
    [InlineData(null, true, null)]
    [InlineData("apparmor=unconfined", false, null)]
    [InlineData("apparmor:mine", false, "mine")]
    [InlineData("apparmor=mine", true, "mine")]
    [InlineData("apparmor=docker-default", false, "orch-default")]
    public async Task The_option_and_the_privilege_choose_the_profile(string? option, bool privileged, string? profile)
    {
        var config = new HostConfig { Privileged = privileged, SecurityOpt = option is null ? [] : [option] };
        Assert.Equal(profile, await host.PrepareAsync(config));
        Assert.Equal(profile, host.ForExec(config, firstPid: 1));
        Assert.Equal(profile ?? "unconfined", host.Describe(config, firstPid: 0));
    }

    [Fact]
    public async Task The_default_profile_is_loaded_once_and_again_after_it_was_unloaded()
    {
        await host.PrepareAsync(Plain);
        await host.PrepareAsync(Plain);
        Assert.Equal(1, loads);
        loaded.Remove("orch-default");
        Assert.Equal("orch-default", await host.PrepareAsync(Plain));
        Assert.Equal(2, loads);
    }

    [Fact]
    public async Task A_profile_that_is_not_loaded_is_refused_by_name() => Assert.Equal(
        "AppArmor profile 'other' is not loaded on this host: load it with apparmor_parser -r FILE",
        (await Assert.ThrowsAsync<RuntimeException>(
            async () => await host.PrepareAsync(new() { SecurityOpt = ["apparmor=other"] }))).Message);

    [Fact]
    public async Task Without_the_parser_containers_run_unconfined_with_a_warning_unless_they_name_the_profile()
    {
        unavailableReason = "no parser";
        Assert.Null(await host.PrepareAsync(Plain));
        Assert.Equal((false, "containers run without an AppArmor profile: no parser"), (host.Confines, host.Problem));
        Assert.Empty(conditions.Current);
        await Assert.ThrowsAsync<RuntimeException>(async () => await host.PrepareAsync(new() { SecurityOpt = ["apparmor=orch-default"] }));
        Assert.Equal("mine", await host.PrepareAsync(new() { SecurityOpt = ["apparmor=mine"] }));
    }

    [Fact]
    public async Task A_parser_that_fails_raises_a_condition_until_it_works()
    {
        parserError = "permission denied";
        Assert.Null(await host.PrepareAsync(Plain));
        Assert.Equal(ConditionTypes.AppArmorFailed, Assert.Single(conditions.Current).Type);
        parserError = null;
        Assert.Equal("orch-default", await host.PrepareAsync(Plain));
        Assert.Empty(conditions.Current);
    }

    [Fact]
    public void Execs_are_unconfined_in_a_container_that_an_earlier_release_has_started() =>
        Assert.Equal((null, "unconfined"), (host.ForExec(Plain, UnconfinedPid), host.Describe(Plain, UnconfinedPid)));

    [Fact]
    public async Task A_kernel_without_AppArmor_gives_no_profile() =>
        Assert.Equal((null, ""), (await AppArmorHost.Disabled.PrepareAsync(Plain), AppArmorHost.Disabled.Describe(Plain, firstPid: 1)));

    private Task<string?> LoadAsync()
    {
        loads++;
        if (parserError is null)
            loaded.Add("orch-default");
        return Task.FromResult(parserError);
    }
}
