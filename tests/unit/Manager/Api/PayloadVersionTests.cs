using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>Secrets and configs whose data changes.</summary>
public sealed class PayloadVersionTests : AppliedApiScene
{
    private IEnumerable<string> Retired =>
        State.RetiredPayloads.Values.Select(r => Encoding.UTF8.GetString(r.Payload.Content.Data!)).Order(StringComparer.Ordinal);

    [Fact]
    public async Task A_deploy_with_new_data_updates_the_services_that_use_it_also_outside_of_the_stack()
    {
        await DeployAsync(Shop("one", Member("shop_api")));
        await CreateAsync(Using(Scene.Spec("backup"), "shop_key"));

        Assert.Equal(
            ["secret shop_key updated", "service shop_web updated", "service shop_api unchanged", "service backup updated"],
            await DeployAsync(Shop("two", Member("shop_api"))));

        Assert.Equal(("two", "two"), (SecretOf("shop_web"), SecretOf("backup")));
        Assert.Equal("shop_key", Assert.Single(await GetAsync<IReadOnlyList<Secret>>("/secrets")).Spec.Name);
    }

    [Fact]
    public async Task A_file_that_has_become_empty_replaces_the_stored_data()
    {
        await DeployAsync(Shop("one"));
        await DeployAsync(Shop(""));
        Assert.Equal("", SecretOf("shop_web"));
        Assert.Equal(["secret shop_key unchanged", "service shop_web unchanged"], await DeployAsync(Shop("")));
    }

    [Fact]
    public async Task A_stack_that_was_read_back_and_given_new_data_updates_its_service_once()
    {
        await DeployAsync(Shop("one"));
        var before = Stored("shop_web").Spec;
        var read = await GetAsync<StackSpec>("/orch/stacks/shop");
        Assert.Equal(
            ["secret shop_key updated", "service shop_web updated"], await DeployAsync(read with { Secrets = Shop("two").Secrets }));
        Assert.Same(before, Stored("shop_web").PreviousSpec);
    }

    [Fact]
    public async Task Tasks_of_the_old_version_get_the_old_data_and_stay_if_that_data_is_deployed_again()
    {
        await DeployAsync(Shop("one"));
        Converge();
        var task = Assert.Single(Scene.Tasks);
        await DeployAsync(Shop("two"));
        Assert.Equal("one"u8.ToArray(), Assert.Single(PayloadPlan.Plan(State, [task], []).Secrets).Data);

        await DeployAsync(Shop("one"));
        Converge();

        Assert.Equal(task.Id, Assert.Single(Scene.Tasks).Id);
    }

    [Fact]
    public async Task An_automatic_rollback_brings_the_old_data_back_and_the_same_update_again_the_new()
    {
        await CreateSecretAsync();
        Assert.Equal(["secret key updated", "service web updated"], Changes(await ReplaceAsync("two")));
        RollBackAutomatically("web");
        Assert.Equal("one", SecretOf("web"));
        await UpdateAsync("web", spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal("one", SecretOf("web"));
        Assert.Equal("secret 'key' is in use by the following service: web", await RefusalAsync("DELETE", "/secrets/key"));

        Assert.Equal(["secret key unchanged", "service web updated"], Changes(await ReplaceAsync("two")));
        Assert.Equal("two", SecretOf("web"));
    }

    [Fact]
    public async Task A_version_goes_when_it_has_left_the_history_and_its_last_task_has_ended()
    {
        await CreateSecretAsync();
        Converge();
        for (var i = 0; i <= ServiceHistory.MaxRevisions; i++)
            await ReplaceAsync($"v{i:00}");
        Assert.Equal(["one", .. Enumerable.Range(1, 9).Select(i => $"v{i:00}")], Retired);

        Scene.Report(Scene.Tasks[0], new() { State = TaskState.Failed }, rules: 8);
        Assert.DoesNotContain("one", Retired);

        await SucceedAsync("DELETE", "/services/web");
        Converge();
        Assert.Empty(Retired);
    }

    [Fact]
    public async Task A_config_that_nothing_uses_keeps_no_version_and_keeps_its_labels_and_template_driver()
    {
        var spec = new ConfigSpec { Name = "page", Data = [1], Templating = new() { Name = "golang" }, Labels = Labels("a") };
        await SucceedAsync("POST", "/configs/create", Json(spec));
        await SucceedAsync("PUT", "/orch/configs/page/data", Json(new PayloadData { Data = [2] }));
        Assert.Equal(Json(spec with { Data = [2] }), Json((await GetAsync<Config>("/configs/page")).Spec));
        Assert.Empty(Retired);

        static Dictionary<string, string> Labels(string key) => new() { [key] = "" };
    }

    [Fact]
    public async Task Removing_a_secret_deletes_all_its_versions_and_a_rollback_that_needs_one_is_refused()
    {
        await CreateSecretAsync();
        await ReplaceAsync("two");
        await UpdateAsync("web", spec => With(spec, c => c with { Secrets = [] }));
        await SucceedAsync("DELETE", "/secrets/key");
        Assert.Empty(Retired);
        Assert.Equal("secret not found: key", await RefusalAsync("POST", "/orch/services/web/rollback?to=1"));
    }

    [Fact]
    public async Task Removing_a_stack_leaves_no_version_and_no_history()
    {
        await DeployAsync(Shop("one"));
        await DeployAsync(Shop("two"));
        await DeployAsync(new() { Services = [Member("shop_web")], Prune = true });
        Assert.Equal(["one", "two"], Retired);
        await SucceedAsync("DELETE", "/orch/stacks/shop");
        Converge();
        Assert.Equal((0, 0, 0), (State.RetiredPayloads.Count, State.StackHistories.Count, State.ServiceHistories.Count));
    }

    [Fact]
    public async Task The_stock_client_s_deploy_changes_a_stack_s_secret_and_its_service_in_one_version_each()
    {
        await DeployAsync(Shop("one"));
        var secret = State.SecretNamed("shop_key")!;
        await SucceedAsync("POST", $"/secrets/{secret.Id}/update?version={secret.Version.Index}", Json(Shop("two").Secrets[0]));
        Assert.Equal("one", SecretOf("shop_web"));
        await UpdateAsync("shop_web", spec => Using(spec, "shop_key"));
        Assert.Equal("two", SecretOf("shop_web"));

        await SucceedAsync("POST", "/orch/stacks/shop/rollback");

        Assert.Equal(("one", secret.Id), (SecretOf("shop_web"), State.SecretNamed("shop_key")!.Id));
    }

    [Fact]
    public async Task No_response_and_no_audit_record_holds_a_version_s_data_or_its_hash()
    {
        await DeployAsync(Shop("old password"));
        var old = State.SecretNamed("shop_key")!.Id;
        var shown = (await SucceedAsync("PUT", "/orch/stacks/shop", Json(Shop("new password")))).Text;
        foreach (var path in (string[])["/secrets", $"/secrets/{old}", "/services", "/orch/stacks/shop", "/orch/stacks/shop/history",
            "/orch/services/shop_web/history", "/orch/audit"])
            shown += (await SucceedAsync("GET", path)).Text;

        foreach (var data in (byte[][])["old password"u8.ToArray(), "new password"u8.ToArray()])
        {
            Assert.All(
                [Encoding.UTF8.GetString(data), Convert.ToBase64String(data), Convert.ToHexString(SHA256.HashData(data))[..8]],
                text => Assert.DoesNotContain(text, shown, StringComparison.OrdinalIgnoreCase));
        }
    }

    [Fact]
    public async Task Empty_data_is_refused_with_the_reason()
    {
        await CreateSecretAsync();
        Assert.StartsWith(
            "Data: secret data must be larger than 0", await RefusalAsync("PUT", "/orch/secrets/key/data", "{}"), StringComparison.Ordinal);
    }

    private async Task CreateSecretAsync()
    {
        await SucceedAsync("POST", "/secrets/create", Json(new SecretSpec { Name = "key", Data = "one"u8.ToArray() }));
        await CreateAsync(Using(Scene.Spec("web"), "key"));
    }

    private Task<ApiCall> ReplaceAsync(string data) =>
        SucceedAsync("PUT", "/orch/secrets/key/data", Json(new PayloadData { Data = Encoding.UTF8.GetBytes(data) }));
}
