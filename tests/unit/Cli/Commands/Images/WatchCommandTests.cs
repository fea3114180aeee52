using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Images;

public sealed class WatchCommandTests
{
    private const string Source = "https://git.example/team/shop.git#main:web";

    private static readonly BuildWatch Watch = new()
    {
        Name = "shop", Source = Source, Tag = "shop/web", Stack = "stack.yml", Push = true, Commit = "c0ffee", State = "deployed c0ffee",
        Log = "first\nlast", At = DateTimeOffset.UnixEpoch,
    };

    [Fact]
    public void A_watch_is_read_as_it_was_stored_and_other_configs_are_no_watches()
    {
        Assert.Equal(Watch, BuildWatch.FromConfig(Watch.ToConfig()));
        Assert.Null(BuildWatch.FromConfig(new() { Name = "watch-shop", Data = [1] }));
    }

    [Fact]
    public async Task A_watch_has_the_name_of_its_repository()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /configs/create", """{"ID":"c1"}""", 201);
        var ran = await engine.RunAsync("build", "watch", "--tag", "shop/web", "--stack", "stack.yml", Source);
        Assert.Equal((0, "shop\n"), (ran.Code, ran.Out));
        var stored = BuildWatch.FromConfig(ModelJson.Read<ConfigSpec>(Encoding.UTF8.GetBytes(engine.Calls[0].Body)))!;
        Assert.Equal(("shop", Source, "shop/web", "stack.yml", false), (stored.Name, stored.Source, stored.Tag, stored.Stack, stored.Push));
    }

    [Theory]
    [InlineData("staging", "")]
    [InlineData("staging", "other.yml")]
    [InlineData("logs", "")]
    public async Task A_stack_watch_has_the_name_of_its_stack_and_no_tag(string stack, string file)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /nodes", "[]").On("POST /configs/create", """{"ID":"c1"}""", 201);
        string[] flags = file.Length == 0 ? [] : ["-c", file];
        var ran = await engine.RunAsync(["stack", "watch", .. flags, Source, stack]);
        Assert.Equal((0, $"{stack}\n"), (ran.Code, ran.Out));
        Assert.Equal(
            new() { Name = stack, Source = Source, Tag = "", Stack = file },
            BuildWatch.FromConfig(ModelJson.Read<ConfigSpec>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body))));
    }

    [Fact]
    public async Task The_list_of_stack_watches_has_those_that_deploy()
    {
        await using var engine = await FakeEngine.StartAsync();
        BuildWatch[] watches = [Watch, Watch with { Name = "image", Stack = "" }, Watch with { Name = "blog", Tag = "", Stack = "" }];
        engine.On("GET /configs", Encoding.UTF8.GetString(ModelJson.Write<IReadOnlyList<Config>>(
            [.. watches.Select(watch => new Config { Id = watch.Name, Version = new(7), Spec = watch.ToConfig() })])));
        Assert.Equal("blog\nshop\n", (await engine.RunAsync("stack", "watch", "ls", "--format", "{{.Name}}")).Out);
    }

    [Fact]
    public async Task Running_a_watch_again_forgets_the_commit_alone()
    {
        await using var engine = await FakeEngine.StartAsync();
        var config = new Config { Id = "c1", Version = new(7), Spec = Watch.ToConfig() };
        engine.On("GET /configs", Encoding.UTF8.GetString(ModelJson.Write<IReadOnlyList<Config>>([config])));
        engine.On("POST /configs/c1/update", "").On("GET /swarm", """{"ID":"c"}""");
        var ran = await engine.RunAsync("build", "watch", "run", "shop");
        Assert.Equal((0, ""), (ran.Code, ran.Error));
        Assert.EndsWith("?version=7", engine.Calls[^1].Call, StringComparison.Ordinal);
        Assert.Equal(
            Watch with { Commit = "", State = "waiting" },
            BuildWatch.FromConfig(ModelJson.Read<ConfigSpec>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body))));
    }

    [Fact]
    public async Task Watches_are_listed_with_the_state_of_their_last_build()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /configs",
            Encoding.UTF8.GetString(
                ModelJson.Write<IReadOnlyList<Config>>([new() { Id = "c1", Version = new(7), Spec = Watch.ToConfig() }])));
        var ran = await engine.RunAsync("build", "watch", "ls");
        Assert.Equal("", ran.Error);
        Assert.Contains("deployed c0ffee", ran.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("watch")]
    [InlineData("watch", "-t", "x")]
    [InlineData("-t", "x", "watch")]
    public async Task A_folder_called_watch_is_built(params string[] words)
    {
        var ran = await Run.OrchAsync(["build", .. words]);
        Assert.Equal("unable to prepare context: there is no folder /watch\n", ran.Error);
    }
}
