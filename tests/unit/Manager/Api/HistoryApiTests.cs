using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Backups;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The histories of services and stacks, and rollbacks to their versions.</summary>
public sealed class HistoryApiTests : AppliedApiScene
{
    private const string OfWeb = "/orch/services/web/history", OfShop = "/orch/stacks/shop/history";

    [Fact]
    public async Task A_service_s_history_says_who_changed_what_and_when_without_the_values_of_variables()
    {
        await CreateAsync(Scene.Spec("web"));
        Client = "bob";
        Scene.Advance(60);
        await UpdateAsync("web", _ => With(Scene.Spec("web", 3), c => c with
        {
            Image = "web:2", Env = ["TOKEN=hush"], StopGracePeriod = TimeSpan.FromSeconds(1.5),
        }));
        RollBackAutomatically("web");
        await UpdateAsync("web", spec => spec);

        var history = await GetAsync<IReadOnlyList<HistoryEntry>>(OfWeb);

        Assert.Equal(
            ["1 ann Create: web Created", "2 bob Update: web Updated", "3  AutomaticRollback1: web Updated"], history.Select(Line));
        Assert.Equal(Scene.Start.AddSeconds(60), history[1].At);
        Assert.Equal(
            ["Image web:1 web:2", "Env.TOKEN  ", "stop_grace_period 10s 1.5s", "Replicas 1 3"],
            history[1].Changes.Single().Settings.Select(s => $"{s.Name} {s.Before} {s.After}"));
    }

    [Fact]
    public async Task Ten_versions_are_kept_with_their_images_and_a_rollback_goes_to_any_of_them()
    {
        await CreateAsync(Scene.Spec("web"));
        for (var i = 2; i <= 12; i++)
            await UpdateAsync("web", spec => Scene.WithImage(spec, $"web:{i}"));
        var history = await GetAsync<IReadOnlyList<HistoryEntry>>(OfWeb);
        Assert.Equal(Enumerable.Range(3, 10), history.Select(e => e.Number));
        Assert.Equal("web:2", history[0].Changes.Single().Settings.Single().Before);
        Assert.Equal(Enumerable.Range(3, 10).Select(i => $"web:{i}"), ServiceImages.Collect(State));
        Assert.Equal(
            "service web has no version 2: its history has the versions 3 to 12",
            await RefusalAsync("POST", "/orch/services/web/rollback?to=2"));

        await SucceedAsync("POST", "/orch/services/web/rollback?to=3");
        Converge();

        Assert.Equal("web:3", Scene.Tasks.Single().Spec.ContainerSpec!.Image);
        Assert.Equal("13 ann Rollback3: web Updated", (await LinesAsync(OfWeb))[^1]);
    }

    [Fact]
    public async Task Only_versions_before_the_last_release_give_way_and_a_rollback_to_one_that_has_gone_changes_nothing()
    {
        for (var i = 1; i <= 4; i++)
        {
            await DeployAsync(new() { Services = [Scene.WithImage(Member("web"), $"web:{i}")] });
            Converge();
        }

        Assert.Equal(["web:1", "web:2"], ServiceImages.ListOldVersions(State).Order(StringComparer.Ordinal));
        Node.LostImages.Add("web:1");
        var index = State.Index;
        foreach (var path in new[] { "/orch/stacks/shop", $"/orch/services/{State.Services.Values.Single().Id}" })
        {
            var refusal = await RefusalAsync("POST", $"{path}/rollback?to=1");
            Assert.StartsWith("no node has the image web:1 any more", refusal, StringComparison.Ordinal);
        }

        Assert.Equal(index, State.Index);
        await SucceedAsync("POST", "/orch/stacks/shop/rollback?to=2");
    }

    [Fact]
    public async Task A_version_has_the_commit_of_its_deploy_and_a_rollback_that_of_the_restored_version()
    {
        var (first, second) = (new GitCommit(new('a', 40)) { Subject = "Add a cart" }, new GitCommit(new('b', 40), IsDirty: true));
        await DeployAsync(new() { Services = [Member("web")], Commit = first });
        var version = State.Services.Values.Single().SpecVersion;
        await DeployAsync(new() { Services = [Member("web")], Commit = second });
        Assert.Equal(version, State.Services.Values.Single().SpecVersion);
        await DeployAsync(new() { Services = [Scene.WithImage(Member("web"), "web:2")], Commit = second });
        await SucceedAsync("POST", "/orch/stacks/shop/rollback");

        foreach (var path in new[] { OfShop, $"/orch/services/{State.Services.Values.Single().Id}/history" })
            Assert.Equal([first, second, first], (await GetAsync<IReadOnlyList<HistoryEntry>>(path)).Select(e => e.Commit));
    }

    [Fact]
    public async Task Large_specs_shorten_both_histories()
    {
        for (var i = 0; i < 8; i++)
            await DeployAsync(new() { Services = [With(Member("web"), c => c with { Args = [new string((char)('a' + i), 3 << 20)] })] });
        Assert.Equal((2, 5), (State.ServiceHistories.Values.Single().Revisions.Count, State.StackHistories["shop"].Revisions.Count));
        Assert.InRange((await SucceedAsync("GET", OfWeb)).Bytes.Length, 1, 4096);
    }

    [Fact]
    public async Task A_stack_s_rollback_updates_creates_and_removes_in_one_entry()
    {
        await DeployAsync(Shop("one", Member("shop_old"), Member("shop_same")));
        await DeployAsync(Shop("two", Member("shop_new"), Member("shop_same")) with
        {
            Configs = [new() { Name = "shop_page", Labels = InShop, Data = [1] }],
        });
        Converge();
        var index = State.Index;

        Assert.Equal(
            ["secret shop_key updated", "service shop_new removed", "service shop_old created", "service shop_same unchanged",
                "service shop_web updated", "config shop_page removed"],
            Changes(await SucceedAsync("POST", "/orch/stacks/shop/rollback")));

        Assert.Equal((index + 1, "one"), (State.Index, SecretOf("shop_web")));
        Assert.Equal(
            "3 ann Rollback1: shop_page Removed, shop_key Updated, shop_new Removed, shop_old Created, shop_web Updated",
            (await LinesAsync(OfShop))[^1]);
        await SucceedAsync("POST", "/orch/stacks/shop/rollback?to=2");
        Assert.Equal(("two", true), (SecretOf("shop_web"), State.ConfigNamed("shop_page") is not null));
    }

    [Fact]
    public async Task A_stack_s_rollback_that_cannot_be_done_completely_changes_nothing()
    {
        var port = new PortConfig { TargetPort = 80, PublishedPort = 8080 };
        await DeployAsync(Shop("one", Scene.Publishing(Member("shop_api"), port)));
        await DeployAsync(Shop("two", Member("shop_api")));
        await CreateAsync(Scene.Publishing(Scene.Spec("other"), port));
        var before = StateSnapshot.Digest(State with { Index = 0 });

        Assert.StartsWith(
            "services.shop_api: port '8080' is already in use by service 'other'", await RefusalAsync("POST", "/orch/stacks/shop/rollback"),
            StringComparison.Ordinal);

        Assert.Equal(before, StateSnapshot.Digest(State with { Index = 0 }));
    }

    [Fact]
    public async Task After_an_automatic_rollback_of_one_service_the_stack_goes_back_to_the_version_before_the_deploy()
    {
        await DeployAsync(Shop("one", Member("shop_api")));
        Assert.Equal("stack shop does not have a previous version", await RefusalAsync("POST", "/orch/stacks/shop/rollback"));
        await DeployAsync(Shop("two", Member("shop_api", "web:2")));
        RollBackAutomatically("shop_web");

        Assert.Equal(
            ["secret shop_key updated", "service shop_api updated", "service shop_web unchanged"],
            Changes(await SucceedAsync("POST", "/orch/stacks/shop/rollback")));
    }

    [Fact]
    public async Task The_requests_of_one_deploy_by_the_stock_client_make_one_version_of_the_stack()
    {
        await CreateAsync(Member("a"));
        await CreateAsync(Member("b"));
        await DeployByRequestsAsync("web:1", "web:2");
        await DeployByRequestsAsync("web:3", "web:3");
        await DeployByRequestsAsync("web:3", "web:3");
        await UpdateAsync("a", spec => Scene.WithImage(spec, "web:4"));
        Scene.Advance(11);
        await UpdateAsync("b", spec => Scene.WithImage(spec, "web:4"));

        Assert.Equal(
            ["1 ann Create: a Created, b Created", "2 ann Update: b Updated", "3 ann Update: a Updated, b Updated",
                "4 ann Update: a Updated", "5 ann Update: b Updated"],
            await LinesAsync(OfShop));

        async Task DeployByRequestsAsync(string a, string b)
        {
            await UpdateAsync("a", _ => Member("a", a));
            await UpdateAsync("b", _ => Member("b", b));
        }
    }

    [Fact]
    public async Task What_an_older_release_deployed_becomes_the_first_version()
    {
        Rules = 7;
        await DeployAsync(Shop("one"));
        Assert.Equal((0, 0), (State.ServiceHistories.Count, State.StackHistories.Count));
        Rules = null;

        await DeployAsync(Shop("two"));

        Assert.Equal(
            ["1  Create: shop_web Created", "2 ann Update: shop_web Updated"], await LinesAsync("/orch/services/shop_web/history"));
        await SucceedAsync("POST", "/orch/stacks/shop/rollback");
        Assert.Equal("one", SecretOf("shop_web"));
    }

    [Fact]
    public async Task A_backup_has_the_histories_and_the_earlier_secrets()
    {
        Scene = BackupScene.Make();
        for (var i = 1; i <= 12; i++)
            await DeployAsync(Shop($"v{i}", Member("shop_api")));
        var before = await LinesAsync(OfShop);

        var (_, state) =
            await BackupFile.ReadAsync(BackupScene.Write(State), BackupScene.Passphrase, TestContext.Current.CancellationToken);
        Scene = new(state);

        Assert.Equal(before, await LinesAsync(OfShop));
        Assert.Equal(
            ["secret shop_key updated", "service shop_api unchanged", "service shop_web updated"],
            Changes(await SucceedAsync("POST", "/orch/stacks/shop/rollback?to=3")));
        Assert.Equal("v3", SecretOf("shop_web"));
        Assert.InRange(EntryCodec.Write(default, Node.Proposed[^1]).Length, 1, 300);
    }

    private static string Line(HistoryEntry entry) => $"{entry.Number} {entry.By} {entry.Cause}{entry.RestoredNumber}: "
        + string.Join(", ", entry.Changes.Select(c => $"{c.Name} {c.Action}"));

    private async Task<string[]> LinesAsync(string path) => [.. (await GetAsync<IReadOnlyList<HistoryEntry>>(path)).Select(Line)];
}
