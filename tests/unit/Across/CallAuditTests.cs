using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Across;

public sealed class CallAuditTests : IAsyncLifetime
{
    private readonly FakeTimeProvider time = new(Scene.Start);
    private readonly StringWriter log = new();
    private UserScene scene = null!;
    private CallRecorder recorder = null!;
    private ApiRouter router = null!;
    private Task response = Task.CompletedTask;
    private CallProgram? program;

    public async ValueTask InitializeAsync()
    {
        scene = await UserScene.CreateAsync();
        using var lines = new ConsoleLog(log, time);
        var logger = lines.Factory(new(LogLevel.Error)).CreateLogger(LogFilter.AuditCategory);
        recorder = new(() => scene.Node, () => ClusterMasks.For(scene.State).All, logger, time);
        var subjects = new AuditSubjects(() => scene.Node, reference => reference == "0123abcd" ? new("portainer", null) : null);
        var audit = new CallAudit(logger, time)
        {
            Recorded = recorder.Add, Used = recorder.Add, FindSubject = subjects.Find, IsHidden = subjects.IsHidden,
        };
        router = new("", time, NullLogger<ApiRouter>.Instance) { Audit = audit };
        foreach (var route in RouteList.All())
            router.Map(route.Method, $"/{string.Join('/', route.Template)}", route.Permission, RespondAsync);
    }

    public ValueTask DisposeAsync() => log.DisposeAsync();

    [Theory]
    [InlineData("POST", "/containers/shop_web.1/exec", "container exec shop_web.1")]
    [InlineData("GET", "/containers/shop_web.1/archive", "container copy-from shop_web.1")]
    [InlineData("PUT", "/containers/shop_web.1/archive", "container copy-to shop_web.1")]
    [InlineData("POST", "/orch/services/shop_web/forward", "service forward shop_web")]
    [InlineData("POST", "/images/node1:5000/shop/web/push", "image push node1:5000/shop/web")]
    [InlineData("POST", "/build?t=shop_web&buildargs=hunter2", "image build shop_web")]
    [InlineData("GET", "/orch/users", "api refuse GET /orch/users")]
    public async Task A_call_is_one_record_and_one_line_with_user_and_address_at_every_log_level(string method, string path, string record)
    {
        await CallAsync(method, path);
        Assert.Equal([$"user:ci 192.0.2.7 {record}"], await TrailAsync());
        var line = Assert.Single(log.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries));
        var stored = AuditEvents.Describe(scene.State.Audit.Records.Last() with { Index = 0 });
        Assert.EndsWith($" Audit: {EventText.Describe(stored)}", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("psql -c 'delete from orders'", "psql", "-c", "delete from orders")]
    [InlineData("login '${API_KEY}'", "login", "stored-in-2027")]
    [InlineData("mysql '-p${PASSWORD}'", "mysql", "-phunter2")]
    [InlineData("unlock '${bank_key}'", "unlock", "secret")]
    [InlineData("redis-cli -a '${OWN_TOKEN}' del orders", "redis-cli", "-a", "given-by-e", "del", "orders")]
    public async Task An_exec_has_its_command_without_stored_values_passwords_or_secrets(string shown, params string[] command)
    {
        await scene.AdminAsync("POST", "/orch/stacks/shop/env", "{'Set':['API_KEY=stored-in-2027']}");
        program = new(command, ["OWN_TOKEN=given-by-e", "TABLE=orders"]);
        await CallAsync("POST", "/containers/0123abcd/exec");
        await TrailAsync();
        Assert.Equal(shown, scene.State.Audit.Records.Last().Command);
        Assert.Contains($"command={shown}, ", log.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exec_whose_body_arrives_slowly_still_has_its_command()
    {
        var body = new TaskCompletionSource();
        (response, program) = (body.Task, new(["ls"], []));
        var call = CallAsync("POST", "/containers/0123abcd/exec");
        time.Advance(TimeSpan.FromSeconds(5));
        body.SetResult();
        await call;
        Assert.Single(await TrailAsync());
        Assert.Equal("ls", scene.State.Audit.Records.Last().Command);
    }

    [Theory]
    [InlineData("DELETE", "/orch/users/eve", "DELETE /orch/users/eve", null, "remove users")]
    [InlineData("PUT", "/containers/bank_db/archive?path=/etc", "bank_db", "bank", "/etc")]
    [InlineData("POST", "/orch/services/bank_db/forward?port=5432", "bank_db", "bank", "5432")]
    public async Task A_record_has_the_stack_and_a_detail(string method, string path, string name, string? stack, string detail)
    {
        await CallAsync(method, path);
        await TrailAsync();
        var record = scene.State.Audit.Records.Last();
        Assert.Equal((name, stack, detail), (record.Name, record.Stack, record.Detail));
    }

    [Fact]
    public async Task A_flood_of_refusals_does_not_keep_an_exec_out_of_the_trail()
    {
        for (var number = 0; number < 60; number++)
            await CallAsync("DELETE", FormattableString.Invariant($"/nodes/{number}"));
        await CallAsync("POST", "/containers/0123abcd/exec");
        Assert.Contains("user:ci 192.0.2.7 container exec portainer", await TrailAsync());
    }

    [Theory]
    [InlineData(404, 0)]
    [InlineData(409, 1)]
    public async Task A_failed_call_is_recorded_unless_its_subject_does_not_exist(int status, int lines)
    {
        response = Task.FromException(new ApiException(status, "it has failed"));
        await CallAsync("POST", "/containers/shop_nope/exec");
        Assert.Equal(lines, log.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact]
    public async Task A_call_that_goes_on_is_recorded_before_it_ends_and_not_again()
    {
        var end = new TaskCompletionSource();
        response = end.Task;
        var call = CallAsync("POST", "/orch/services/shop_web/forward");
        time.Advance(TimeSpan.FromSeconds(2));
        while (!log.ToString().Contains("service forward", StringComparison.Ordinal))
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
        end.SetResult();
        await call;
        Assert.Single(await TrailAsync());
        Assert.Equal(1, log.ToString().Count(c => c == '\n'));
    }

    [Fact]
    public async Task Reads_only_set_the_last_use_once_a_minute_and_end_no_connection_of_the_user()
    {
        var version = scene.User("ci").Version;
        foreach (var seconds in (int[])[0, 30, 31])
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            await CallAsync("GET", "/services");
            Assert.Empty(await TrailAsync());
        }

        Assert.Equal((2, ""), (scene.Node.Proposed.OfType<Orchestrator.Manager.State.Commands.RecordCalls>().Count(), log.ToString()));
        Assert.Equal((version, time.GetUtcNow()), (scene.User("ci").Version, scene.State.UserUses["ci"].At));
        Assert.Contains("192.0.2.7", (await scene.AdminAsync("GET", "/orch/users/ci")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flood_of_refusals_costs_one_entry_and_the_log_has_them_all()
    {
        for (var number = 0; number < 200; number++)
            await CallAsync("DELETE", FormattableString.Invariant($"/nodes/{number}"));
        Assert.Equal((50, 200), ((await TrailAsync()).Count, log.ToString().Count(c => c == '\n')));
    }

    [Theory]
    [InlineData("/containers/0123abcd/json", "api refuse GET /containers/0123abcd/json (portainer)")]
    [InlineData("/services/theirs_db", "api refuse GET /services/theirs_db")]
    [InlineData("/containers/theirs_db/json", "api refuse GET /containers/theirs_db/json")]
    [InlineData("/services/mistyped", null)]
    public async Task Not_found_is_a_refusal_if_the_object_exists_and_is_not_the_deployers(string path, string? record)
    {
        await scene.AdminAsync("POST", "/services/create", """{"Name":"theirs_db","TaskTemplate":{"ContainerSpec":{"Image":"x"}}}""");
        response = Task.FromException(new ApiException(404, "not found"));
        await CallAsync("GET", path);
        Assert.Equal(record, (await TrailAsync()).Find(one => one.StartsWith("user:ci", StringComparison.Ordinal))?["user:ci 192.0.2.7 ".Length..]);
    }

    [Fact]
    public async Task A_record_has_the_name_of_a_container_that_the_call_names_by_its_id()
    {
        await CallAsync("POST", "/containers/0123abcd/exec");
        Assert.Equal(["user:ci 192.0.2.7 container exec portainer"], await TrailAsync());
    }

    [Fact]
    public void A_clients_refusals_do_not_push_out_what_it_has_done()
    {
        var exec = new AuditRecord(1, Scene.Start, "user:ci", "container", "exec", "", "");
        var trail = Enumerable.Range(0, AuditTrail.Capacity + 1)
            .Aggregate(AuditTrail.Empty.Add(exec), (all, _) => all.Add(exec with { Action = AuditRecord.Refuse }));
        Assert.Equal(exec, trail.Records.First());
    }

    private async Task RespondAsync(ApiRequest request)
    {
        await response;
        request.Http.Features.Set(program);
    }

    private Task<ApiCall> CallAsync(string method, string path)
    {
        var http = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse("::ffff:192.0.2.7") } };
        http.Features.Set(UserAccess.Describe(scene.User("ci"), () => scene.State));
        return ApiCall.SendAsync(router, http, method, path, null);
    }

    private async Task<List<string>> TrailAsync()
    {
        await recorder.FlushAsync(TestContext.Current.CancellationToken);
        return [.. scene.State.Audit.Records.Select(one => $"{one.By} {one.ClientAddress} {one.Type} {one.Action} {one.Name}")];
    }
}
