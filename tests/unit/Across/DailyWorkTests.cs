using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Cli.Commands;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>
/// A deployer without grants in the guide's cluster: with uploads, backups, a staging stack, a constraint and an admin's agent.
/// </summary>
public sealed class DailyWorkTests : IAsyncLifetime
{
    private const string Moved = "sha256:1111111111111111111111111111111111111111111111111111111111111111";

    private const string Stack = """
        services:
          web: {image: "shop_web:1", volumes: ["uploads:/uploads"], x-orch: {routes: [shop.example]}}
          db: {image: "postgres:17", volumes: ["data:/data"], secrets: [db_password]}
          agent: {image: "agent:1", volumes: ["/var/log:/logs:ro"]}
        volumes: {data: {}, uploads: {}}
        secrets: {db_password: {environment: A}, backup_password: {environment: A}}
        """;

    private const string Production = """
        services:
          web: {ports: ["25:25"], x-orch: {routes: [{host: shop.example, path: /admin, basic_auth: vault}]}}
        volumes:
          data: {x-orch: {backup: {to: /backups, password: backup_password, schedule: "@daily"}}}
          uploads: {x-orch: {backup: {to: /backups, password: vault}}}
        secrets: {vault: {external: true}}
        """;

    private readonly FileScene scene = new("node.role==manager");

    public async ValueTask InitializeAsync() => await scene.RunAsync(Resolved(FileScene.Read(Stack, Production), UserScene.Digest));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("{}")]
    [InlineData("services: {web: {image: 'shop_web:2'}}")]
    [InlineData("services: {web: {environment: {VERSION: '2'}}}")]
    [InlineData("services: {web: {deploy: {resources: {limits: {memory: 1G}}}}}")]
    [InlineData("services: {web: {ports: ['0.0.0.0:8080:80']}}")]
    [InlineData("services: {web: {x-orch: {routes: [www.shop.example]}}}")]
    [InlineData("services: {db: {command: [postgres, -c, work_mem=8MB]}}")]
    [InlineData("services: {worker: {image: 'shop_web:1', volumes: ['uploads:/uploads']}}")]
    [InlineData("volumes: {data: {x-orch: {copies: 1}}}")]
    [InlineData("secrets: {db_password: {environment: B}}")]
    public async Task A_deploy_needs_no_grant_for_what_it_leaves_alone_also_after_a_tag_has_moved(string change)
    {
        var agent = scene.Users.Spec("shop_agent");

        var call = await scene.DeployAsync("ci", Resolved(FileScene.Read(Stack, Production, change), Moved));

        Assert.Equal("", FileScene.MessageOf(call));
        Assert.Same(agent, scene.Users.Spec("shop_agent"));
        Assert.Empty(ModelJson.Read<StackReply>(call.Bytes).Plan!.Losses);
    }

    [Theory]
    [InlineData("volumes: {data: {x-orch: {backup: {to: /etc}}}}", "--grant-add backups\". That grant is as good as root")]
    [InlineData("volumes: {data: {x-orch: !reset {}}}", "ends the backups of volume shop_data")]
    [InlineData("services: {db: !reset {}}", "ends the backups of volume shop_data")]
    [InlineData("secrets: {backup_password: {environment: B}}", "secret shop_backup_password opens the backups of a volume")]
    [InlineData("services: {web: {secrets: [backup_password]}}", "--grant-add secret:shop_backup_password")]
    [InlineData("services: {web: {x-orch: {routes: !override [shop.example]}}}", "also to remove it, secret vault")]
    [InlineData("services: {web: {ports: !override ['25:587']}}", "--grant-add port:25")]
    [InlineData("services: {agent: {image: 'shop_web:1'}}", "bind-ro:/var/log\". Such a grant can be as good as root")]
    [InlineData("services: {agent: {volumes: !reset []}}", "also to remove it, the host's path /var/log")]
    [InlineData("services: {web: {volumes: ['/srv/{{.Node.ID}}:/n']}}", "needs an admin: no grant can name it")]
    public async Task A_deploy_needs_a_grant_for_what_it_adds_alters_or_removes(string change, string words)
    {
        var call = await scene.DeployAsync("ci", Resolved(FileScene.Read(Stack, Production, change), UserScene.Digest) with { Prune = true });

        Assert.Contains(words, FileScene.MessageOf(call), StringComparison.Ordinal);
        Assert.Equal(403, call.Status);
    }

    [Fact]
    public async Task A_removed_stack_keeps_its_backups_for_the_next_deploy()
    {
        await scene.Users.SucceedAsync("ci", "DELETE", "/services/shop_web");

        var without = await scene.DeployAsync("ci", Resolved(FileScene.Read(Stack), UserScene.Digest));

        Assert.Contains("ends the backups of volume shop_uploads", FileScene.MessageOf(without), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_digest_is_the_stacks_own_if_the_stack_has_that_content_and_stays_foreign_after_a_removal()
    {
        var staging = Scene.WithImage(Scene.Spec("staging_web"), $"staging_web:1@{Moved}") with
        {
            Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "staging" },
        };
        await scene.SendAsync(null, "POST", "/services/create", staging);
        var seen = new ImageObservation($"staging_web:1@{Moved}", new("node-1")) { Held = new("staging_web:1", "id") { IsLocal = true, IsBuilt = true } };
        scene.Users.Do(new RecordImages { At = scene.Users.Scene.Now, Observations = [seen] });
        await scene.Users.AdminAsync("DELETE", "/orch/stacks/staging");
        scene.Users.Run();
        Assert.Equal(403, (await UpdateImageAsync()).Status);

        scene.Digests["shop_web:2"] = Moved;

        Assert.Equal("", FileScene.MessageOf(await UpdateImageAsync()));
        Assert.Equal("", FileScene.MessageOf(await scene.ScaleAsync("ci", "shop_web", 0)));

        Task<ApiCall> UpdateImageAsync() => scene.UpdateAsync("ci", "shop_web", spec => Scene.WithImage(spec, $"shop_web:2@{Moved}"));
    }

    [Theory]
    [InlineData("services: {agent: {command: ['${X:-a}']}}", true)]
    [InlineData("volumes: {data: {x-orch: {backup: {to: '/${X:-backups}'}}}}", true)]
    [InlineData("{services: {db: {command: ['${X}']}}, volumes: {data: {x-orch: {backup: {to: /other}}}}}", false)]
    [InlineData("services: {web: {command: ['${X}']}, agent: {command: [new]}}", false)]
    public async Task An_admins_deploy_has_only_the_deployers_rights_where_that_deployers_variable_has_an_effect(
        string file, bool isRefused)
    {
        await scene.SendAsync("ci", "POST", "/orch/stacks/shop/env", new StackEnvChange { Set = ["X=etc"] });
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/shop/env", (await scene.Users.AdminAsync("GET", "/orch/stacks/shop/env")).Text);
        using var client = new EngineClient(EngineAddress.Find(new EngineFlags(engine.Socket), new Dictionary<string, string>()));
        var variables = new StoredVariables(client, "shop", CancellationToken.None);
        var inputs = variables.AddTo(FileScene.Inputs(Stack, Production, file));
        var spec = StackConversion.Convert(variables.WithUses(ComposeReader.Read(inputs).File!, inputs, []), "shop", prune: false);

        var call = await scene.SendAsync(null, "POST", "/orch/stacks/shop/preview", Resolved(spec, UserScene.Digest));

        Assert.Equal(isRefused, FileScene.MessageOf(call).Contains("the variable X, which user ci has set", StringComparison.Ordinal));
        await scene.SendAsync(null, "POST", "/orch/stacks/shop/env", new StackEnvChange { Set = ["X=etc"] });
        Assert.Equal("", FileScene.MessageOf(await scene.DeployAsync(null, Resolved(spec, UserScene.Digest))));
    }

    /// <summary>The client adds the digests of the tags.</summary>
    private static StackSpec Resolved(StackSpec spec, string agentDigest) => spec with
    {
        Services =
        [
            .. spec.Services.Select(service => Scene.WithImage(
                service, $"{service.TaskTemplate.ContainerSpec!.Image}@{(service.Name == "shop_agent" ? agentDigest : UserScene.Digest)}")),
        ],
    };
}
