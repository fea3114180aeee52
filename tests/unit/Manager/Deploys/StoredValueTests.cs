using System.Text;
using Orchestrator.Cli.Commands.Dashboards;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>The values of stored variables in plans, histories, rollbacks and the dashboard's editor.</summary>
public sealed class StoredValueTests
{
    private readonly InputScene scene = new();

    private string Url => scene.Web.Env.Single(variable => variable.StartsWith("URL=", StringComparison.Ordinal));

    [Theory]
    [InlineData("old-password", "new-password")]
    [InlineData("q7z", "w8z")]
    public async Task No_plan_and_no_history_has_an_old_or_a_new_value(string old, string next)
    {
        await scene.StoreAsync($"PASSWORD={old}", $"HOST={old}.example");
        await scene.DeployAsync(Release(1));
        await scene.StoreAsync($"PASSWORD={next}", $"HOST={next}.example");

        var call = await scene.Files.SendAsync(null, "POST", "/orch/stacks/shop/preview?plan=1", scene.Read(Release(2)));
        var changes = ModelJson.Read<StackDryRun>(call.Bytes).Plan! with { Losses = [] };
        await scene.DeployAsync(Release(2));
        await scene.StoreAsync("PASSWORD=third", "HOST=third.example");

        var history = await scene.Files.Users.SucceedAsync(null, "GET", "/orch/stacks/shop/history");
        var ofService = await scene.Files.Users.SucceedAsync(null, "GET", "/orch/services/shop_web/history");
        Assert.DoesNotMatch($"{old}|{next}", Encoding.UTF8.GetString(ModelJson.Write(changes)) + history.Text + ofService.Text);
        var settings = changes.Changes.Single(change => change.Name == "shop_web").Settings.ToLookup(setting => setting.Key!);
        Assert.Equal(["1 2"], settings["environment.RELEASE"].Select(setting => $"{setting.Before} {setting.After}"));
        Assert.All(["command", "labels.login", "environment.URL", "x-orch.routes[${HOST}].timeout"], key => Assert.NotEmpty(settings[key]));
    }

    [Fact]
    public async Task A_plan_hides_the_values_also_for_a_client_that_states_no_inputs()
    {
        await scene.StoreAsync("PASSWORD=old-password", "HOST=shop.example");
        await scene.Files.RunAsync(scene.Read(Release(1)) with { Inputs = null });
        await scene.StoreAsync("PASSWORD=new-password");

        var call = await scene.Files.SendAsync(null, "POST", "/orch/stacks/shop/preview", scene.Read(Release(1)) with { Inputs = null });

        Assert.DoesNotMatch("-password", Encoding.UTF8.GetString(ModelJson.Write(ModelJson.Read<StackDryRun>(call.Bytes).Plan!)));
    }

    [Fact]
    public async Task A_rollback_takes_back_the_code_and_keeps_the_values()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        foreach (var release in new[] { 1, 2 })
            await scene.DeployAsync(Release(release));
        await scene.StoreAsync("PASSWORD=second");
        await scene.DeployAsync(Release(3));
        await scene.StoreAsync("PASSWORD=pending");

        foreach (var release in new[] { 2, 1 })
        {
            var reply = await scene.RollBackAsync();

            Assert.Equal(release, reply.RestoredVersion);
            Assert.Equal(
                "the stack keeps today's value of the stored PASSWORD. "
                + "To change that, run \"orch stack env set shop PASSWORD=VALUE\", and deploy that version's files",
                Assert.Single(reply.Warnings));
            Assert.Equal($"URL=db://app:second@db/{release}", Url);
            Assert.Equal(["serve", "--password=second", "first"], scene.Web.Args);
            Assert.Equal("second", scene.DataOf(scene.Web.Secrets[0].SecretId));
            Assert.Equal($"release {release} with second", scene.DataOf(scene.Web.Configs[0].ConfigId));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rollback_right_after_a_deploy_of_values_undoes_only_that(bool isScaledSince)
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        await scene.DeployAsync(Release(1));
        await scene.DeployAsync(Release(2));
        await scene.StoreAsync("PASSWORD=mistyped");
        await scene.DeployAsync(Release(2));
        if (isScaledSince)
            await scene.Files.ScaleAsync(null, "shop_web", 3);

        var reply = await scene.RollBackAsync();

        Assert.Equal((2, "URL=db://app:first@db/2", "first"), (reply.RestoredVersion, Url, scene.DataOf(scene.Web.Secrets[0].SecretId)));
        Assert.Equal(isScaledSince ? 3UL : 2UL, scene.Files.State.ServiceIndex.Named("shop_web")!.Spec.Mode.Replicated!.Replicas);
        Assert.Equal(
            "WARNING: the services get the earlier value of PASSWORD, but that value is not stored. "
            + "Before the next deploy, run \"orch stack env set shop PASSWORD=VALUE\"",
            Assert.Single(reply.Warnings));
        Assert.Equal((1, "URL=db://app:first@db/1"), ((await scene.RollBackAsync()).RestoredVersion, Url));
    }

    [Fact]
    public async Task A_rollback_that_returns_to_a_deploy_of_values_is_not_followed_by_their_undoing()
    {
        await RotateAsync();
        await scene.DeployAsync(Release(3));

        Assert.Equal((3, "URL=db://app:second@db/2"), ((await scene.RollBackAsync()).RestoredVersion, Url));
        Assert.Equal((1, "URL=db://app:second@db/1"), ((await scene.RollBackAsync()).RestoredVersion, Url));
    }

    [Theory]
    [InlineData(2, "URL=db://app:first@db/2")]
    [InlineData(1, "URL=db://app:second@db/1")]
    public async Task Only_the_version_right_before_a_deploy_of_values_is_named_for_its_values(int number, string expected)
    {
        await RotateAsync();
        await scene.SendAsync<StackReply>("POST", FormattableString.Invariant($"/rollback?to={number}"));
        Assert.Equal(expected, Url);
    }

    [Fact]
    public async Task A_rollback_right_after_an_added_variable_takes_it_away_and_says_that_it_is_still_stored()
    {
        await scene.DeployAsync(WithEnvFile(1), "compose.yml");
        await scene.StoreAsync("MODE=mistyped");
        await scene.DeployAsync(WithEnvFile(1), "compose.yml");

        var reply = await scene.RollBackAsync();

        Assert.Equal(["RELEASE=1"], scene.Web.Env);
        Assert.EndsWith("run \"orch stack env rm shop MODE\"", Assert.Single(reply.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollback_reaches_the_earlier_code_with_the_set_of_variables_that_an_env_file_has_today()
    {
        await scene.StoreAsync("PASSWORD=first", "OLD=leaked");
        foreach (var release in new[] { 1, 2 })
            await scene.DeployAsync(WithEnvFile(release), "compose.yml");
        await scene.StoreAsync("NEW=added", "PASSWORD=second");
        await scene.Files.SendAsync(null, "POST", "/orch/stacks/shop/env", new StackEnvChange { Remove = ["OLD"] });
        await scene.DeployAsync(WithEnvFile(3), "compose.yml");
        await scene.StoreAsync("PENDING=1");

        foreach (var release in new[] { 2, 1 })
        {
            var reply = await scene.RollBackAsync();

            Assert.Equal(release, reply.RestoredVersion);
            Assert.Equal(["NEW=added", "PASSWORD=second", $"RELEASE={release}"], scene.Web.Env);
            Assert.Matches("shop_web does not get the removed OLD back.*env set shop OLD=VALUE", string.Join('\n', reply.Warnings));
            Assert.Matches("shop_web keeps the stored NEW.*env rm shop NEW", string.Join('\n', reply.Warnings));
            var (spec, stored) = (await scene.SendAsync<StackSpec>("GET", ""), await scene.SendAsync<StackEnv>("GET", "/env"));
            Assert.DoesNotMatch("added|second", EditorFile.Write(spec, "shop", stored, id => scene.Files.State.Networks[new(id)].Name));
        }
    }

    [Theory]
    [InlineData("env_file: [{path: .env, required: false}]", "NEW=added")]
    [InlineData("env_file: [{path: .env, required: false}], environment: {NEW: own}", "NEW=own")]
    [InlineData("init: true", "")]
    public async Task The_first_stored_variable_reaches_only_a_version_that_would_take_it(string keys, string expected)
    {
        await scene.DeployAsync($"services: {{web: {{image: 'web:1', {keys}}}}}", "compose.yml");
        await scene.StoreAsync("NEW=added");
        await scene.DeployAsync(WithEnvFile(2), "compose.yml");

        Assert.Equal(1, (await scene.RollBackAsync()).RestoredVersion);

        Assert.Equal(expected, string.Join(' ', scene.Web.Env));
    }

    [Fact]
    public async Task An_added_variable_goes_if_its_deploy_has_failed()
    {
        await scene.DeployAsync(WithEnvFile(1), "compose.yml");
        await scene.StoreAsync("MODE=mistyped");
        await scene.Files.RunAsync(scene.Read(WithEnvFile(1), "compose.yml"));
        scene.End(DeployAction.Fail);

        await scene.RollBackAsync();

        Assert.Equal(["RELEASE=1"], scene.Web.Env);
    }

    [Fact]
    public async Task The_lines_of_a_task_hide_the_value_that_it_runs_with_although_another_is_stored()
    {
        await scene.StoreAsync("PASSWORD=old-password", "HOST=shop.example");
        await scene.DeployAsync(Release(1));
        await scene.StoreAsync("PASSWORD=new-password");

        var stored = await scene.SendAsync<StackEnv>("GET", "/env");
        var mask = StoredVariables.CreateMask(stored, scene.Files.State.ServiceIndex.Named("shop_web")!.Spec, []);

        Assert.Equal("URL=db://app:${PASSWORD}@db/1", mask.Hide(Url));
    }

    [Fact]
    public async Task A_variable_that_chooses_the_image_goes_back()
    {
        const string File = "services: {web: {image: 'web:${TAG}', environment: {VERSION: '${TAG}'}}}";
        foreach (var tag in new[] { "one", "two" })
        {
            await scene.StoreAsync($"TAG={tag}");
            await scene.DeployAsync(File);
        }

        await scene.RollBackAsync();

        Assert.Equal(("web:one", "VERSION=one"), (scene.Web.Image.Split('@')[0], scene.Web.Env[0]));
    }

    [Fact]
    public async Task Values_go_back_if_a_deploy_that_changed_nothing_else_has_failed()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        await scene.DeployAsync(Release(1));
        await scene.StoreAsync("PASSWORD=mistyped");
        await scene.Files.RunAsync(scene.Read(Release(1)));
        scene.End(DeployAction.Fail);

        await scene.RollBackAsync();

        Assert.Equal("URL=db://app:first@db/1", Url);
    }

    [Fact]
    public async Task The_file_of_the_editor_changes_nothing_until_a_variable_changes()
    {
        await scene.StoreAsync("PASSWORD=fir$t", "HOST=shop.example", "PORT=8080", "WORKERS=1");
        await scene.DeployAsync(Release(1));
        var (spec, stored) = (await scene.SendAsync<StackSpec>("GET", ""), await scene.SendAsync<StackEnv>("GET", "/env"));

        var file = EditorFile.Write(spec, "shop", stored, id => scene.Files.State.Networks[new(id)].Name);

        Assert.DoesNotMatch(@"fir\$|shop\.example|8080", file);
        Assert.Empty((await scene.Files.RunAsync(scene.Read(file))).Plan!.Changes);
        await scene.StoreAsync("PASSWORD=second", "PORT=9090", "WORKERS=3");
        await scene.DeployAsync(file);
        var web = scene.Files.State.ServiceIndex.Named("shop_web")!.Spec;
        Assert.Equal(("URL=db://app:second@db/1", "second"), (Url, scene.DataOf(scene.Web.Secrets[0].SecretId)));
        Assert.Equal("release 1 with second", scene.DataOf(scene.Web.Configs[0].ConfigId));
        Assert.Equal("9090 3", $"{web.EndpointSpec!.Ports[0].PublishedPort} {web.Mode.Replicated!.Replicas}");
    }

    [Fact]
    public async Task A_variable_is_pending_from_its_change_until_a_deploy_of_the_files_of_the_project()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        await scene.DeployAsync(Release(1), "compose.yml");
        await scene.StoreAsync("HOST=shop.example", "NEW=1");

        await scene.DeployAsync(Release(2));
        Assert.Equal(["NEW"], (await scene.SendAsync<StackEnv>("GET", "/env")).Inputs!.Pending);
        await scene.DeployAsync(Release(3), "compose.yml");
        Assert.Empty((await scene.SendAsync<StackEnv>("GET", "/env")).Inputs!.Pending);
    }

    [Fact]
    public async Task A_field_that_does_not_hold_the_stored_value_is_not_recorded()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        var spec = scene.Read(Release(1));
        await scene.StoreAsync("PASSWORD=other");

        await scene.Files.RunAsync(spec);

        var fields = (await scene.SendAsync<StackEnv>("GET", "/env")).Inputs!.Fields;
        Assert.Equal(["HOST"], fields.SelectMany(field => field.Spans, (_, span) => span.Name));
    }

    [Fact]
    public async Task A_viewer_gets_no_digest_of_a_value()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        await scene.DeployAsync(Release(1), "compose.yml");
        scene.Files.Users.Add(new() { Name = "eve", Role = Orchestrator.Shared.Model.Users.UserRole.Viewer });

        Assert.NotEmpty((await scene.SendAsync<StackEnv>("GET", "/env", "ci")).Inputs!.Fields);
        Assert.Null((await scene.SendAsync<StackEnv>("GET", "/env", "eve")).Inputs);
    }

    /// <summary>Version 3 has only another password than version 2.</summary>
    private async Task RotateAsync()
    {
        await scene.StoreAsync("PASSWORD=first", "HOST=shop.example");
        await scene.DeployAsync(Release(1));
        await scene.DeployAsync(Release(2));
        await scene.StoreAsync("PASSWORD=second");
        await scene.DeployAsync(Release(2));
    }

    private static string WithEnvFile(int number) => $$"""
        services:
          web:
            image: "web:{{number}}"
            env_file: [{path: .env, required: false}]
            environment: ["RELEASE={{number}}"]
        """;

    private static string Release(int number) => $$$"""
        services:
          web:
            image: "web:{{{number}}}"
            command: serve --password=${PASSWORD} first
            environment: {URL: "db://app:${PASSWORD}@db/{{{number}}}", RELEASE: "{{{number}}}"}
            labels: ["login=app:${PASSWORD}"]
            ports: ["${PORT:-88}:81"]
            deploy: {replicas: "${WORKERS:-2}"}
            secrets: [password]
            configs: [settings]
            x-orch: {routes: [{host: "${HOST}", timeout: {{{number}}}m}]}
        secrets: {password: {environment: PASSWORD}}
        configs: {settings: {content: "release {{{number}}} with ${PASSWORD}"}}
        """;
}
