using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Across;

public sealed class AuditWordsTests : IAsyncLifetime
{
    private UserScene scene = null!;

    private Service Web => scene.State.ServiceIndex.Named("shop_web")!;

    public async ValueTask InitializeAsync()
    {
        scene = await UserScene.CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", UserScene.Stack(UserScene.Service()));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public void A_change_of_a_service_has_the_word_of_its_command()
    {
        Assert.Equal("service scale shop_web|shop|replicas from 1 to 3", Do(Scale(3)));
        Assert.Equal("service rollback shop_web|shop|", Do(Scale(3) with { Rollback = true }));
        var forced = Web.Spec with { TaskTemplate = Web.Spec.TaskTemplate with { ForceUpdate = 1 } };
        Assert.Equal("service restart shop_web|shop|", Do(new UpdateService(Web.Id, Web.Version.Index, forced) { At = Scene.Start }));
        var other = Scale(5).Spec with { TaskTemplate = new() { ContainerSpec = new() { Image = "web:2" } } };
        Assert.Equal("service update shop_web|shop|", Do(new UpdateService(Web.Id, Web.Version.Index, other) { At = Scene.Start }));
    }

    [Fact]
    public void Other_changes_have_their_words_and_no_value()
    {
        Assert.Equal("user rotate ci||", Do(new RotateUser("ci", new("token", "certificate")) { At = Scene.Start }));
        var set = new ChangeStackEnv("shop", new() { Set = ["A=first", "B=second"] }) { At = Scene.Start };
        Assert.Equal("stack env-set shop|shop|A B", Do(set));
        Assert.Equal("stack remove shop|shop|", Do(new RemoveStack("shop") { At = Scene.Start }));
        var node = scene.State.Nodes.Values.First();
        var drain = new UpdateNode(node.Id, node.Version.Index, node.Spec with { Availability = NodeAvailability.Drain })
        {
            At = Scene.Start,
        };
        Assert.Equal($"node update {node.Description!.Hostname}||availability drain", Do(drain));
        var swarm = scene.State.Swarm!;
        var settings = swarm.Spec with { Oidc = new() { Issuer = "https://id.example", Client = "orch" } };
        var update = new UpdateSwarm(swarm.Version.Index, settings) { At = Scene.Start };
        Assert.Equal("swarm update default||Oidc.Client Oidc.Issuer", Do(update));
    }

    [Fact]
    public void Beside_a_manager_of_0_15_the_records_are_those_that_it_makes()
    {
        var rules = ApplyRules.GetNumber(new(0, 15, 0));
        var call = new AuditRecord(0, Scene.Start, "root", "container", "exec", "c", "c") { Stack = "shop", Command = "ls", Detail = "x" };
        scene.Scene.Do(Scale(3) with { By = "root", Rules = rules });
        scene.Scene.Do(new RecordCalls { At = Scene.Start, Calls = [call], Rules = rules });
        var records = scene.State.Audit.Records.TakeLast(2).ToList();
        Assert.Equal(["update", "exec"], records.Select(record => record.Action));
        Assert.All(records, record => Assert.True(record is { Stack: null, Command: null, Detail: null }));
    }

    [Theory]
    [InlineData("""{"user":["ci"]}""", "shop_web shop")]
    [InlineData("""{"user":["user:ci"],"type":["stack"]}""", "shop")]
    [InlineData("""{"user":["c"]}""", "")]
    [InlineData("""{"stack":["shop"]}""", "shop_web shop shop_web")]
    [InlineData("""{"stack":["shop"],"user":["root"]}""", "shop_web")]
    [InlineData("""{"stack":["bank"]}""", "")]
    [InlineData("""{"stack":["pr-2"]}""", "pr-2_web:latest")]
    public async Task The_manager_filters_by_user_and_stack(string filters, string names)
    {
        Do(Scale(3));
        AuditRecord build = new(0, Scene.Start, "user:previews", "image", "build", "pr-2_web:latest", "pr-2_web:latest");
        scene.Do(new RecordCalls { At = Scene.Start, Calls = [build], Uses = [] });
        var text = (await scene.SucceedAsync("eve", "GET", $"/orch/audit?filters={Uri.EscapeDataString(filters)}")).Text;
        var found = text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonElement.Parse(line).GetProperty("Actor").GetProperty("Attributes").GetProperty("name").GetString());
        Assert.Equal(names, string.Join(' ', found));
    }

    [Fact]
    public async Task A_followed_trail_has_each_matching_record_once_also_a_later_one()
    {
        var now = TimeProvider.System.GetUtcNow();
        Do(Scale(2) with { At = now });
        var query = FormattableString.Invariant($"follow=1&until={now.ToUnixTimeSeconds() + 4}");
        var following = scene.AdminAsync("GET", $"/orch/audit?{query}&filters={Uri.EscapeDataString("""{"user":["root"]}""")}");
        Do(Scale(3) with { At = now });
        var lines = (await following).Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, lines.Length);
        Assert.Contains("from 2 to 3", lines[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1UL, true)]
    [InlineData(2UL, false)]
    public async Task Only_the_process_that_has_written_an_entry_logs_its_records(ulong process, bool logs)
    {
        await using var log = new StringWriter();
        using var lines = new ConsoleLog(log, TimeProvider.System);
        var cluster = new Cluster(process) { AuditLog = lines.Factory(new(LogLevel.Error)).CreateLogger(LogFilter.AuditCategory) };
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(line => line)]);
        await cluster.RestoreAsync(snapshot, TestContext.Current.CancellationToken);
        cluster.Apply(scene.State.Index + 1, EntryCodec.Write(new(1, 1), Scale(3) with { By = "root", Rules = ApplyRules.Newest }));
        var line = EventText.Describe(AuditEvents.Describe(cluster.Current.Audit.Records.Last()));
        Assert.StartsWith("service scale ", line, StringComparison.Ordinal);
        Assert.Equal(logs, log.ToString().EndsWith($" Audit: {line}\n", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("psql 'postgres://app:(hidden)@db/shop'", "psql", "postgres://app:p@ss/word@db/shop")]
    [InlineData("psql 'postgres://app:${DB}@db/shop'", "psql", "postgres://app:stored-value@db/shop")]
    [InlineData("tool --password '(hidden)' --no-password ls", "tool", "--password", "abc", "--no-password", "ls")]
    [InlineData(
        "'PGPASSWORD=(hidden) tool --token (hidden) --env=API_KEY=(hidden) a=b'", "PGPASSWORD='a b' tool --token c --env=API_KEY=d a=b")]
    [InlineData("psql -c 'delete from t where key=5'", "psql", "-c", "delete from t where key=5")]
    [InlineData("tool --keys-only orders --password-stdin file", "tool", "--keys-only", "orders", "--password-stdin", "file")]
    [InlineData("curl https://example.test:8080/a@b", "curl", "https://example.test:8080/a@b")]
    [InlineData("env 'TOKEN=(hidden)' sh -ec 'TOKEN=(hidden) ls'", "env", "TOKEN=a b c", "sh", "-ec", "TOKEN=a ls")]
    [InlineData("'alter user app password (hidden)'", "alter user app password 'abc'")]
    [InlineData("'PASSWORD=$(cat file) tool --password-file=/run/x'", "PASSWORD=$(cat file) tool --password-file=/run/x")]
    [InlineData(@"echo 'a'$'\n''b'$'\u001b'''", "echo", "a\nb\u001b")]
    public void A_command_is_one_line_without_passwords(string shown, params string[] words) =>
        Assert.Equal(shown, CommandText.Describe(words, new([new("DB", "stored-value")])));

    [Fact]
    public async Task A_secrets_former_version_is_hidden_too()
    {
        foreach (var value in (string[])["former-value", "present-value"])
        {
            var data = Convert.ToBase64String(Encoding.UTF8.GetBytes(value));
            var secret = $"{{'Name':'shop_key','Data':'{data}','Labels':{{{UserScene.Shop}}}}}";
            var service = UserScene.Service("'Secrets':[{'SecretName':'shop_key','File':{'Name':'key'}}]");
            await scene.AdminAsync("PUT", "/orch/stacks/shop", $"{{'Secrets':[{secret}],'Services':[{service}]}}");
        }

        Assert.Equal(
            "'${shop_key}' '${shop_key}'", CommandMask.Describe(["former-value", "present-value"], ValueMask.None, scene.State, []));
    }

    [Fact]
    public void A_long_command_is_cut_after_its_values_are_hidden()
    {
        var word = new string('x', CommandText.MaxLength - 9) + "stored-value" + new string('y', 100_000);
        var shown = CommandText.Describe([word, "more"], new([new("DB", "stored-value")]));
        Assert.EndsWith("x${DB}yyy...", shown, StringComparison.Ordinal);
        Assert.Equal("a...", CommandText.Cut("a\U0001F600", 2));
    }

    private UpdateService Scale(ulong replicas) =>
        new(Web.Id, Web.Version.Index, Web.Spec with { Mode = new() { Replicated = new() { Replicas = replicas } } }) { At = Scene.Start };

    private string Do(Command command)
    {
        Assert.Null(scene.Do(command with { By = "root" }).Refusal);
        var record = scene.State.Audit.Records.Last();
        return $"{record.Type} {record.Action} {record.Name}|{record.Stack}|{record.Detail}";
    }
}
