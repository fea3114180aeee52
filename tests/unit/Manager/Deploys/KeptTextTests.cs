using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class KeptTextTests
{
    private const string First = "services: {web: {image: 'web:1'}} # first", Second = "services: {web: {image: 'web:2'}} # second";

    private readonly InputScene scene = new();

    [Fact]
    public async Task A_pasted_file_is_kept_also_if_only_its_comment_is_new()
    {
        await PasteAsync(First);
        Assert.Equal((First, true), await ReadAsync());

        await SendAsync($"{First} again");

        Assert.Equal(($"{First} again", true), await ReadAsync());
        Assert.Equal(1, scene.Files.State.StackHistories["shop"].NewestNumber);
    }

    [Fact]
    public async Task A_deploy_of_files_keeps_no_text()
    {
        await scene.DeployAsync(First, "compose.yml");

        Assert.Equal((null, false), await ReadAsync());
    }

    [Theory]
    [InlineData(Second)]
    [InlineData(First + "\nx-orch: {protected: true}")]
    public async Task The_text_is_not_current_after_another_deploy(string other)
    {
        await PasteAsync(First);

        await scene.Files.RunAsync(scene.Read(other, "compose.yml"));

        Assert.Equal((First, false), await ReadAsync());
    }

    [Fact]
    public async Task A_rollback_brings_back_the_text_of_its_version()
    {
        await PasteAsync(First);
        await PasteAsync(Second);

        await scene.RollBackAsync();

        Assert.Equal((First, true), await ReadAsync());
    }

    [Fact]
    public async Task The_text_is_not_current_after_a_rollback_to_a_version_without_one()
    {
        await scene.DeployAsync(First, "compose.yml");
        await PasteAsync(Second);

        await scene.RollBackAsync();

        Assert.Equal((Second, false), await ReadAsync());
    }

    [Fact]
    public async Task The_text_is_current_after_a_restart_and_a_stop_but_not_after_a_scaling()
    {
        await PasteAsync(First);

        await scene.Files.UpdateAsync(null, "shop_web", spec => spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = 1 } });
        await scene.SendAsync<StackReply>("POST", "/stop");
        Assert.Equal((First, true), await ReadAsync());

        await scene.Files.ScaleAsync(null, "shop_web", 3);
        Assert.Equal((First, false), await ReadAsync());
    }

    [Fact]
    public async Task The_text_of_a_deploy_whose_migration_has_failed_is_the_one_to_correct()
    {
        const string Migrating = "services: {web: {image: 'web:2'}, migrate: {image: 'web:2', x-orch: {run: before-deploy}}}";
        await PasteAsync(First);

        await SendAsync(Migrating);
        scene.End(DeployAction.Fail);

        Assert.Equal((Migrating, true), await ReadAsync());
    }

    [Fact]
    public async Task A_text_above_the_limit_is_not_kept()
    {
        await PasteAsync(First + new string('x', StackInputs.MaxTextCharacters));

        Assert.Equal((null, false), await ReadAsync());
    }

    [Fact]
    public async Task Only_those_who_may_deploy_the_stack_get_the_text()
    {
        await PasteAsync(First);
        scene.Files.Users.Add(new() { Name = "own", Role = UserRole.Deployer, Stacks = ["shop"] });
        scene.Files.Users.Add(new() { Name = "other", Role = UserRole.Deployer, Stacks = ["bank"] });
        scene.Files.Users.Add(new() { Name = "reader", Role = UserRole.Viewer });

        Assert.Equal((First, true), await ReadAsync("own"));
        Assert.Equal((null, false), await ReadAsync("reader"));
        Assert.Equal(403, (await scene.Files.Users.SendAsync("other", "GET", "/orch/stacks/shop/env")).Status);
    }

    [Fact]
    public async Task The_text_goes_with_its_stack()
    {
        await PasteAsync(First);

        await scene.SendAsync<StackReply>("DELETE", "");

        Assert.Equal((null, false), await ReadAsync());
    }

    private async Task PasteAsync(string text)
    {
        await SendAsync(text);
        scene.End(DeployAction.Continue);
    }

    private Task<StackReply> SendAsync(string text) => scene.Files.RunAsync(scene.Read(text) with { Inputs = new() { Text = text } });

    private async Task<(string? Text, bool IsCurrent)> ReadAsync(string? user = null)
    {
        var inputs = (await scene.SendAsync<StackEnv>("GET", "/env", user)).Inputs;
        return (inputs?.Text, inputs?.IsTextCurrent == true);
    }
}
