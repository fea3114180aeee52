using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Cli.Output;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>A stored password in a command, a health check, a hook and a label. The list of routes comes from the code.</summary>
public sealed class MaskedOutputTests
{
    private const string Password = "correct-horse-1";

    private const string StackFile = """
        services:
          web:
            image: "web:${TAG}"
            command: [serve, --requirepass, "${PASSWORD}", "${MODE}"]
            healthcheck: {test: "ping -a ${PASSWORD}"}
            post_start: [{command: [login, "${PASSWORD}"]}]
            labels: ["login=app:${PASSWORD}", "of.${PASSWORD}=1"]
            deploy: {labels: ["login=${PASSWORD}"]}
            x-orch: {routes: [{host: "${HOST}", port: 80}]}
        """;

    private static readonly ValueMask Mask = new([new("PASSWORD", Password)]);

    private readonly InputScene scene = new();

    private UserScene Users => scene.Files.Users;

    private ServiceTask WebTask => Users.Scene.Tasks[0];

    [Theory]
    [InlineData("", "")]
    [InlineData("PASSWORD=battery-staple-2", "")]
    [InlineData("", "PASSWORD")]
    public async Task A_viewer_finds_the_value_in_no_route_also_after_it_has_changed(string set, string removed)
    {
        await DeployAsync();
        Log($"started with {Password}\n");
        Fail(new() { State = TaskState.Failed, Err = $"unhealthy container: {Password} is wrong" });
        var change = new StackEnvChange { Set = [set is "" ? "OTHER=1" : set], Remove = removed is "" ? [] : [removed] };
        Assert.Equal(204, (await scene.Files.SendAsync(null, "POST", "/orch/stacks/shop/env", change)).Status);

        var (admin, viewer) = (await ReadEverythingAsync(null), await ReadEverythingAsync("eve"));

        Assert.DoesNotContain(Password, viewer, StringComparison.Ordinal);
        Assert.All(["\"--requirepass\",\"{0}\"", "ping -a {0}", "app:{0}", "of.{0}", "started with {0}", "{0} is wrong"], place =>
        {
            Assert.Contains(place.Replace("{0}", Password, StringComparison.Ordinal), admin, StringComparison.Ordinal);
            Assert.Contains(place.Replace("{0}", "${PASSWORD}", StringComparison.Ordinal), viewer, StringComparison.Ordinal);
        });
        Assert.DoesNotMatch(@"\$\{(TAG|HOST|MODE)", viewer);
    }

    [Fact]
    public async Task A_deployer_gets_the_spec_of_an_admin_and_a_read_only_client_that_of_a_viewer()
    {
        await DeployAsync();
        var readOnly = new DefaultHttpContext { Request = { Headers = { [ApiRequest.RedactHeader] = "1" } } };

        Assert.Equal(await GetAsync(null, "/services/shop_web"), await GetAsync("ci", "/services/shop_web"));
        var call = await ApiCall.SendAsync(Users.Node.Router(), readOnly, "GET", "/services/shop_web", null);
        Assert.Equal(await GetAsync("eve", "/services/shop_web"), call.Text);
    }

    [Fact]
    public async Task A_task_error_is_stored_without_the_value_even_if_the_node_has_cut_it()
    {
        await DeployAsync();
        var status = new ServiceTaskStatus { Err = $"hook 'login {Password[..^2]}…' exited: running with {Password}" };

        var stored = TaskMasks.Hide(Users.State, new() { TaskId = WebTask.Id, Status = status });

        Assert.Equal("hook 'login ${PASSWORD}…' exited: running with ${PASSWORD}", stored.Status.Err);
    }

    [Fact]
    public async Task No_problem_and_no_alert_repeats_an_error_that_was_stored_with_the_value()
    {
        await DeployAsync();
        Fail(new() { State = TaskState.Running, NotReady = true, Err = $"health check: {Password} is wrong", Cause = "TaskNeverHealthy" });

        var alerts = Users.Node.Problems.Report().Problems.Select(problem => AlertText.From(problem, Users.Scene.Now).Reason);

        Assert.Contains("${PASSWORD} is wrong", string.Join('\n', alerts), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, await GetAsync(null, "/orch/problems?all=1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deployer_has_only_its_own_values_and_a_node_only_those_of_its_specs()
    {
        Assert.True(ClusterMasks.For(Users.State).All.IsEmpty);
        await scene.StoreAsync("UNUSED=battery-staple-2");
        await DeployAsync();
        var masks = ClusterMasks.For(Users.State);

        Assert.True(masks.OfStack("bank").IsEmpty);
        Assert.True(masks.OfUser(new() { Name = "other", Role = UserRole.Deployer, Stacks = ["bank"] }).IsEmpty);
        Assert.Equal("${PASSWORD}", masks.OfUser(Users.User("ci").Spec).Hide(Password));
        Assert.Equal([$"PASSWORD={Password}"], masks.ListIn("shop", WebTask.Spec));
    }

    [Theory]
    [InlineData("bank")]
    [InlineData("zoo")]
    public async Task A_viewer_cannot_tell_that_another_stack_stores_the_same_value(string other)
    {
        var change = new StackEnvChange { Set = [$"FOREIGN_PASSWORD={Password}", "FOREIGN_KEY=battery-staple-2"] };
        Assert.Equal(204, (await scene.Files.SendAsync(null, "POST", $"/orch/stacks/{other}/env", change)).Status);
        await DeployAsync();
        Log($"started with {Password} and battery-staple-2\n");

        var viewer = await ReadEverythingAsync("eve");

        Assert.Contains("started with ${PASSWORD} and ${FOREIGN_KEY}", viewer, StringComparison.Ordinal);
        Assert.DoesNotContain("FOREIGN_PASSWORD", viewer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_former_value_of_an_env_file_is_hidden()
    {
        await scene.StoreAsync($"PASSWORD={Password}");
        await scene.DeployAsync("services: {web: {image: 'web:1', env_file: .env, environment: {OWN: own-value}}}", "compose.yml");
        await scene.StoreAsync("PASSWORD=battery-staple-2");

        Assert.Equal("${PASSWORD} own-value", ClusterMasks.For(Users.State).All.Hide($"{Password} own-value"));
    }

    [Fact]
    public async Task A_former_value_stays_hidden_after_the_history_has_lost_its_version()
    {
        await DeployAsync();
        await scene.StoreAsync("PASSWORD=battery-staple-2");
        for (var release = 0; release < 3 * ServiceHistory.MaxRevisions; release++)
        {
            await scene.StoreAsync($"TAG=release-{release}");
            await scene.DeployAsync(StackFile, "compose.yml");
        }

        Assert.Equal("${PASSWORD}", ClusterMasks.For(Users.State).All.Hide(Password));
        Assert.DoesNotContain(Password, await GetAsync(null, "/orch/stacks/shop/env"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_log_keeps_its_other_bytes_and_hides_a_value_in_two_chunks()
    {
        await scene.StoreAsync("OTHER=größe-123");
        await DeployAsync();
        var filler = new string('x', LogRecord.ChunkBytes - 4);
        Log(filler + Password[..4], $"{Password[4..]} größe-123 größe\n", "cor");
        Users.Node.Logs[WebTask.Id] = [.. Users.Node.Logs[WebTask.Id], Users.Node.Logs[WebTask.Id][0] with { Line = (byte[])[0xff] }];

        var call = await Users.SucceedAsync("eve", "GET", $"/tasks/{WebTask.Id}/logs?stdout=1");

        Assert.Matches(@"(?s)xxx\x01.{7}\$\{PASSWORD\} \$\{OTHER\} größe\n.{8}cor\x01", call.Text);
        Assert.Equal(0xff, call.Bytes[^1]);
    }

    [Theory]
    [InlineData("horse", "")]
    [InlineData("login", "before\nlogin ${PASSWORD}\nafter\n")]
    public async Task A_search_in_a_log_finds_no_part_of_a_value(string text, string expected)
    {
        await DeployAsync();
        Log("before\n", $"login {Password}\n", "after\n");

        var response = await GetAsync("eve", $"/services/shop_web/logs?stdout=1&grep={text}&grep-context=1");

        Assert.Equal(expected, string.Concat(response.Split('\x01').Skip(1).Select(frame => frame[7..])));
    }

    [Fact]
    public void The_command_of_a_container_is_hidden()
    {
        var json = ResponseJson.Write(new ContainerConfig { Cmd = ["serve", Password] }, ApiVersion.Newest, Mask);

        Assert.Contains("""["serve","${PASSWORD}"]""", Encoding.UTF8.GetString(json), StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_of_a_daemon_hides_the_values_of_its_tasks()
    {
        using var text = new StringWriter();
        using var console = new ConsoleLog(text, TimeProvider.System);
        using var logs = new DaemonLoggers(console.Factory(new(LogLevel.Information)), new(TimeProvider.System));
        var log = logs.CreateLogger("Orchestrator.Test");
        var failure = new IOException($"no {Password}");
        logs.Mask.Add(new("task"), [$"PASSWORD={Password}"]);

        log.Log(LogLevel.Error, default, Password, failure, (value, _) => $"printed {value}");

        Assert.EndsWith("printed ${PASSWORD}\n    System.IO.IOException: no ${PASSWORD}\n", text.ToString(), StringComparison.Ordinal);
        logs.Mask.Remove(new("task"));
        Assert.True(logs.Mask.Current.IsEmpty);
    }

    [Fact]
    public void The_output_of_a_build_hides_a_value_in_two_messages_and_loses_nothing()
    {
        using var text = new StringWriter();
        using (var masked = new MaskedWriter(text, Mask))
            Array.ForEach(["+ login corr", "ect-horse-1\n", "all correct"], masked.Write);

        Assert.Equal("+ login ${PASSWORD}\nall correct", text.ToString());
    }

    private async Task DeployAsync()
    {
        Users.Add(new() { Name = "eve", Role = UserRole.Viewer });
        await scene.StoreAsync($"PASSWORD={Password}", "HOST=shop.example", "TAG=v1.2-beta", "MODE=running");
        await scene.DeployAsync(StackFile, "compose.yml");
        Users.Run();
    }

    private void Log(params string[] lines) => Users.Node.Logs[WebTask.Id] =
        [.. lines.Select(line => new LogRecord { Time = Users.Scene.Now, Stream = "stdout", Line = Encoding.UTF8.GetBytes(line) })];

    /// <summary>As a released leader stores it.</summary>
    private void Fail(ServiceTaskStatus status)
    {
        Users.Scene.Report(WebTask, status with { ContainerStatus = WebTask.Status.ContainerStatus }, ApplyRules.Newest);
        Users.Node.Current = Users.State;
    }

    private async Task<string> GetAsync(string? user, string path) => (await Users.SucceedAsync(user, "GET", path)).Text;

    private async Task<string> ReadEverythingAsync(string? user)
    {
        Users.Node.Changes.Writer.TryComplete();
        var (text, router) = (new StringBuilder(), Users.Node.Router());
        foreach (var route in RouteList.All().Where(route => route.Method == "GET" && ApiUser.Has(UserRole.Viewer, route.Permission)))
        {
            foreach (var name in (string[])["shop", "shop_web", WebTask.Id.Value])
            {
                var path = string.Concat(route.Template.Select(part => part[0] == '{' ? $"/{name}" : $"/{part}"));
                var http = new DefaultHttpContext();
                if (user is not null)
                    http.Features.Set(UserAccess.Describe(Users.User(user), () => Users.State));
                text.AppendLine((await ApiCall.SendAsync(router, http, "GET", $"{path}?status=1&stdout=1&version=1&all=1", null)).Text);
            }
        }

        return text.ToString();
    }
}
