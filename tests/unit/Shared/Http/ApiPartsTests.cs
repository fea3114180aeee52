using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Shared.Http;

public sealed class ApiPartsTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("""{"label":["a","b=c"]}""")]
    [InlineData("""{"label":{"a":true,"b=c":true,"gone":false}}""")]
    public void Filters_are_read_in_both_historic_shapes(string text)
    {
        var filters = ApiFilters.Parse(text, "label");
        Assert.Equal(["a", "b=c"], filters["label"]);
        Assert.True(filters.Labels("label", new Dictionary<string, string> { ["a"] = "x", ["b"] = "c" }));
        Assert.False(filters.Labels("label", new Dictionary<string, string> { ["a"] = "x", ["b"] = "d" }));
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("""{"id":["abc"]}""", true)]
    [InlineData("""{"id":["x","ab"]}""", true)]
    [InlineData("""{"id":[""]}""", true)]
    [InlineData("""{"id":["abcd","bc","AB"]}""", false)]
    public void A_prefix_filter_matches_a_text_that_begins_with_one_of_its_values(string text, bool matches) =>
        Assert.Equal(matches, ApiFilters.Parse(text, "id").Prefix("id", "abc"));

    [Theory]
    [InlineData("""{"colour":["red"]}""", "invalid filter 'colour'")]
    [InlineData("""["red"]""", "not a JSON object of lists")]
    [InlineData("""{"label":"red"}""", "not a JSON object of lists")]
    public void Filters_nobody_knows_are_refused(string text, string sentence) =>
        Assert.Contains(sentence, Assert.Throws<ApiException>(() => ApiFilters.Parse(text, "label")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"Cmd":"ls -l","Entrypoint":["sh","-c"]}""", "ls -l", "sh -c")]
    [InlineData("""{"Cmd":["ls","-l"],"Entrypoint":null}""", "ls -l", null)]
    public void A_command_is_a_text_or_a_list(string body, string command, string? entrypoint)
    {
        var config = ModelJson.Read<ContainerCreateRequest>(Encoding.UTF8.GetBytes(body));
        Assert.Equal(
            (command, entrypoint), (string.Join(' ', config.Cmd!), config.Entrypoint is null ? null : string.Join(' ', config.Entrypoint)));
        Assert.Equal(config.Cmd, ModelJson.Read<ContainerCreateRequest>(ModelJson.Write(config)).Cmd);
    }

    [Fact]
    public void Null_for_a_number_a_boolean_or_a_time_means_unset()
    {
        var config = ModelJson.Read<ContainerCreateRequest>("""
            {"Tty":null,"StopTimeout":null,"Healthcheck":{"Test":["CMD","true"],"Interval":null,"Retries":null},"HostConfig":{"Memory":null,"CpuShares":7,"Mounts":[{"Type":"bind","ReadOnly":null}]}}
            """u8);
        Assert.Equal((false, null, 0, default, 0L, 7L, false), (
            config.Tty, config.StopTimeout, config.Healthcheck!.Retries, config.Healthcheck.Interval, config.HostConfig!.Memory,
            config.HostConfig.CpuShares, config.HostConfig.Mounts[0].ReadOnly));
    }

    [Theory]
    [InlineData("1700000000", 1700000000000)]
    [InlineData("1700000000.250000000", 1700000000250)]
    [InlineData("2023-11-14T22:13:20Z", 1700000000000)]
    [InlineData("10m", 1767322445000)]
    [InlineData("1h30m", 1767317645000)]
    public void Moments_are_read_as_stock_clients_send_them(string text, long unixMilliseconds) =>
        Assert.Equal(unixMilliseconds, ApiTimes.Parse(text, Now)!.Value.ToUnixTimeMilliseconds());

    [Theory]
    [InlineData("yesterday")]
    [InlineData("10")]
    [InlineData("m")]
    public void A_duration_needs_number_and_unit(string text) => Assert.Null(GoDuration.Parse(text));

    [Theory]
    [InlineData("4.35s", 43_500_000L)]
    [InlineData("1h0.001s20us300ns", 36_000_010_203)]
    [InlineData("99999999999999999999h", null)]
    [InlineData("0", 0L)]
    public void A_duration_is_exact(string text, long? ticks) => Assert.Equal(ticks, GoDuration.Parse(text)?.Ticks);

    [Fact]
    public void A_fixed_time_has_nine_digits() => Assert.Equal("2026-01-02T03:04:05.000000000Z", ApiTimes.Fixed(Now));

    private static string Found(string reference) => ObjectLookup.Find(
        new[] { ("abc1", "web"), ("abc2", "db"), ("web9", "cache"), ("db", "other") }.Select(p => Tuple.Create(p.Item1, p.Item2)),
        reference, "thing", t => t.Item1, t => t.Item2).Item1;

    [Theory]
    [InlineData("abc1", "abc1")]
    [InlineData("web", "abc1")] // the name before another's id prefix
    [InlineData("db", "db")] // the whole id before another's name
    [InlineData("web9", "web9")]
    [InlineData("we", "web9")]
    public void Ids_names_and_prefixes_are_found_in_that_order(string reference, string id) => Assert.Equal(id, Found(reference));

    [Fact]
    public void What_fits_several_or_none_is_refused()
    {
        Assert.Equal(400, Assert.Throws<ApiException>(() => Found("abc")).Status);
        Assert.Contains("ambiguous (2 matches found)", Assert.Throws<ApiException>(() => Found("abc")).Message, StringComparison.Ordinal);
        Assert.Equal("thing zzz not found", Assert.Throws<ApiException>(() => Found("zzz")).Message);
    }

    [Fact]
    public async Task Log_lines_are_framed_by_stream_and_length()
    {
        var pipe = new Pipe();
        var frames = new LogFrames(pipe.Writer, LogFraming.Multiplexed, timestamps: true);
        frames.Write(new LogRecord { Time = Now, Stream = "stderr", Line = "oh\n"u8.ToArray() }, "a=b");
        await pipe.Writer.FlushAsync();
        await pipe.Writer.CompleteAsync();
        var bytes = (await pipe.Reader.ReadAtLeastAsync(1)).Buffer;
        var all = new byte[bytes.Length];
        System.Buffers.BuffersExtensions.CopyTo(bytes, all);
        const string Text = "2026-01-02T03:04:05.000000000Z a=b oh\n";
        Assert.Equal([2, 0, 0, 0, 0, 0, 0, (byte)Text.Length], all[..8]);
        Assert.Equal(Text, Encoding.UTF8.GetString(all[8..]));
    }

    [Fact]
    public void Details_are_escaped() =>
        Assert.Equal("k=a%2Cb%3Dc,l=m", LogFrames.Details([new("k", "a,b=c"), new("l", "m")]));

    [Fact]
    public void Members_the_model_has_no_place_for_are_found_with_their_path()
    {
        using var body = JsonDocument.Parse("""
            {"name":"web","Shiny":"x","Empty":"","Nothing":null,
             "TaskTemplate":{"ContainerSpec":{"Image":"i","Mounts":[{"Type":"npipe","ClusterOptions":{"x":1}}]}},
             "Labels":{"anything":"goes"}}
            """);
        var found = UnknownProperties.Find(body.RootElement, ModelJson.Contract(typeof(ServiceSpec))).Select(p => p.Where);
        Assert.Equal(["Shiny", "TaskTemplate.ContainerSpec.Mounts[0].ClusterOptions"], found);
    }

    [Fact]
    public void A_member_that_only_orch_lacks_is_refused_and_one_that_no_engine_has_is_ignored()
    {
        using var body = JsonDocument.Parse("""
            {"Image":"i","Shiny":"x","OnBuild":[],"HostConfig":{"SomethingNew":-1,"Links":["a:b"],"Isolation":"default","Runtime":"orch","CpuCount":2,"IOMaximumIOps":1}}
            """);
        var found = UnknownProperties.FindLacking(
            body.RootElement, ModelJson.Contract(typeof(ContainerCreateRequest)),
            "HostConfig.Isolation=\"default\"", "HostConfig.CpuCount");
        Assert.Equal([new("HostConfig.IOMaximumIOps", "orch does not support this yet; leave it out")], found);
    }

    [Fact]
    public void Null_in_a_list_or_a_map_is_an_empty_item()
    {
        using var body = JsonDocument.Parse("""
            {"env":["A=1",null],"Cmd":[null],"Labels":{"a":null},"ExposedPorts":{"80/tcp":null},"HostConfig":{"Mounts":[null],"PortBindings":{"80/tcp":null},"Memory":null}}
            """);
        var type = ModelJson.Type<ContainerCreateRequest>();
        var read = type.Read(NullItemNormalizer.Fill(body.RootElement, type.Contract))!;
        Assert.Equal(["A=1", ""], read.Env);
        Assert.Equal([""], read.Cmd);
        Assert.Equal(("", "", 0), (read.Labels["a"], read.HostConfig!.Mounts[0].Target, read.HostConfig.PortBindings["80/tcp"].Count));
        Assert.NotNull(read.ExposedPorts["80/tcp"]);
    }

    [Theory]
    [InlineData("""{"Condition":null}""")]
    [InlineData("""{"Condition":""}""")]
    [InlineData("""{"condition":"any","delay":null}""")]
    public void A_word_that_is_not_set_is_the_first_of_its_list(string body) =>
        Assert.Equal(RestartCondition.Any, ModelJson.Read<RestartPolicy>(Encoding.UTF8.GetBytes(body)).Condition);

    private static readonly EventMessage Start = new()
    {
        Type = "container",
        Action = "start",
        Actor = new EventActor
        {
            Id = "abcdef", Attributes = new Dictionary<string, string> { ["name"] = "web.1", ["image"] = "hello:1", ["tier"] = "front" },
        },
    };

    [Theory]
    [InlineData("""{"type":["container"]}""", true)]
    [InlineData("""{"type":["image"]}""", false)]
    [InlineData("""{"event":["start","die"]}""", true)]
    [InlineData("""{"event":["die"]}""", false)]
    [InlineData("""{"container":["abc"]}""", true)]
    [InlineData("""{"container":["web.1"]}""", true)]
    [InlineData("""{"container":["web.2"]}""", false)]
    [InlineData("""{"image":["hello"]}""", true)]
    [InlineData("""{"image":["hello:2"]}""", false)]
    [InlineData("""{"label":["tier=front"]}""", true)]
    [InlineData("""{"label":["tier=back"]}""", false)]
    [InlineData("""{"scope":["swarm"]}""", false)]
    [InlineData("""{"type":["container"],"event":["die"]}""", false)]
    public void Events_are_chosen_by_every_filter(string filters, bool wanted) =>
        Assert.Equal(wanted, new EventFilter(ApiFilters.Parse(filters, EventFilter.Known)).Matches(Start));
}
