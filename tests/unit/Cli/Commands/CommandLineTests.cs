using System.Buffers.Binary;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class CommandLineTests
{
    [Fact]
    public async Task Services_are_listed_in_dockers_columns()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{ListedService.Json}]");
        var ran = await engine.RunAsync("service", "ls", "--filter", "name=hello_web");
        Assert.Equal("""
            ID             NAME        MODE         REPLICAS   IMAGE     PORTS
            svc1svc1svc1   hello_web   replicated   1/1        web:1     *:8080->80/tcp, 127.0.0.1:8081->81/tcp

            """, ran.Out);
        Assert.Equal("""GET /services?status=true&filters={"name":["hello_web"]}""", engine.Calls[0].Call);
        Assert.Equal("svc1svc1svc1\n", (await engine.RunAsync("service", "ls", "-q")).Out);
        Assert.Equal("hello_web is HELLO_WEB\n", (await engine.RunAsync("service", "ls", "--format", "{{.Name}} is {{upper .Name}}")).Out);
        Assert.StartsWith(
            """{"ID":"svc1svc1svc1",""", (await engine.RunAsync("service", "ls", "--format", "json")).Out, StringComparison.Ordinal);
        Assert.Equal("NAME        REPLICAS\nhello_web   1/1\n",
            (await engine.RunAsync("service", "ls", "--format", """table {{.Name}}\t{{.Replicas}}""")).Out);
    }

    [Fact]
    public async Task A_field_that_does_not_exist_is_named_with_its_place()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{ListedService.Json}]");
        var ran = await engine.RunAsync("service", "ls", "--format", "{{.Nmae}}");
        Assert.Equal(1, ran.Code);
        Assert.StartsWith("template: column 3: there is no field 'Nmae'; the fields are ", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Words_after_the_image_belong_to_the_container()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /services/create", """{"ID":"new"}""", 201);
        var ran = await engine.RunAsync("service", "create", "-d", "--name", "x", "-p", "8080:80", "-p",
            "published=81,target=81,host_ip=127.0.0.1", "--limit-memory", "64m", "-e", "A=b", "busybox", "sh", "-c", "echo -e x");
        Assert.Equal((0, "new\n"), (ran.Code, ran.Out));
        var spec = ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body));
        Assert.Equal(["sh", "-c", "echo -e x"], spec.TaskTemplate.ContainerSpec!.Args);
        Assert.Equal(["A=b"], spec.TaskTemplate.ContainerSpec.Env);
        Assert.Equal(64 << 20, spec.TaskTemplate.Resources!.Limits!.MemoryBytes);
        Assert.Equal([(8080, null), (81, "127.0.0.1")], spec.EndpointSpec!.Ports.Select(p => (p.PublishedPort, p.HostIp)));
    }

    [Fact]
    public async Task An_image_that_came_from_a_registry_is_pinned_to_what_the_registry_has_now()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /images/r.lab/web:1/json", """{"Id":"sha256:0","RepoDigests":["r.lab/web@sha256:old"]}""");
        engine.On("GET /distribution/r.lab/web:1/json", """{"Descriptor":{"digest":"sha256:new"}}""");
        engine.On("POST /services/create", """{"ID":"new"}""", 201);
        Assert.Equal(0, (await engine.RunAsync("service", "create", "-d", "r.lab/web:1")).Code);
        Assert.Equal("r.lab/web:1@sha256:new", Image());
        Assert.Equal(0, (await engine.RunAsync("service", "create", "-d", "--no-resolve-image", "r.lab/web:1")).Code);
        Assert.Equal("r.lab/web:1", Image());
        engine.On("GET /distribution/r.lab/web:1/json", """{"message":"it sleeps"}""", 500);
        var ran = await engine.RunAsync("service", "create", "-d", "r.lab/web:1");
        Assert.Equal((0, "r.lab/web:1"), (ran.Code, Image()));
        Assert.StartsWith(
            "image r.lab/web:1 could not be accessed on a registry to record its digest: it sleeps.", ran.Error, StringComparison.Ordinal);

        string Image() => ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body)).TaskTemplate.ContainerSpec!.Image;
    }

    [Fact]
    public async Task Logs_go_where_they_came_from()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /containers/c/logs", async (http, _) =>
        {
            http.Response.ContentType = "application/vnd.docker.multiplexed-stream";
            foreach (var (kind, text) in new[] { (1, "out\n"), (2, "err\n"), (1, "more\n") })
            {
                var header = new byte[8];
                header[0] = (byte)kind;
                BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(4), text.Length);
                await http.Response.Body.WriteAsync(header);
                await http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text));
            }
        });
        var ran = await engine.RunAsync("logs", "--tail", "10", "c");
        Assert.Equal((0, "out\nmore\n", "err\n"), (ran.Code, ran.Out, ran.Error));
        Assert.Contains("tail=10", engine.Calls[0].Call, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_empty_value_after_an_equals_sign_is_a_value_and_a_switch_takes_dockers_booleans()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /containers/create", """{"Id":"new"}""", 201);
        var ran = await engine.RunAsync("create", "--entrypoint=", "--hostname=", "--rm=1", "--tty=F", "--init=TRUE", "-e=A=b=c",
            "--env=B=", "busybox", "ls", "--name=");
        Assert.Equal((0, "new\n", ""), (ran.Code, ran.Out, ran.Error));
        var made = ModelJson.Read<ContainerCreateRequest>(Encoding.UTF8.GetBytes(engine.Calls[0].Body));
        Assert.Equal([""], made.Entrypoint);
        Assert.Equal(["ls", "--name="], made.Cmd);
        Assert.Equal(["A=b=c", "B="], made.Env);
        Assert.Equal((true, false, true), (made.HostConfig!.AutoRemove, made.Tty, made.HostConfig.Init));
    }

    [Fact]
    public async Task Values_in_a_file_of_variables_are_taken_as_they_stand()
    {
        var file = Path.GetTempFileName();
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /containers/create", """{"Id":"new"}""", 201);
        try
        {
            await File.WriteAllTextAsync(file, "# comment\n\n  A=\"x y\"\nB=$HOME\nC=a #b\nD=\nE = no\n");
            Assert.Equal(
                (1, $"{file}:7: the variable's name contains whitespace: write NAME=VALUE without blanks around the name\n"), await Outcome());
            await File.WriteAllTextAsync(file, "# comment\n\n  A=\"x y\"\nB=$HOME\nC=a #b\nD=\n");
            Assert.Equal((0, ""), await Outcome());
            Assert.Equal(["A=\"x y\"", "B=$HOME", "C=a #b", "D="],
                ModelJson.Read<ContainerCreateRequest>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body)).Env);
        }
        finally
        {
            File.Delete(file);
        }

        async Task<(int, string)> Outcome()
        {
            var ran = await engine.RunAsync("create", "--env-file", file, "busybox");
            return (ran.Code, ran.Error);
        }
    }

    [Fact]
    public async Task A_missing_daemon_is_reported_with_the_socket_and_the_setting_that_chose_it()
    {
        var ran = await Run.OrchAsync(["ps"], environment: ("ORCH_HOST", "unix:///nowhere/orch.sock"));
        Assert.Equal(
            (1, "Cannot connect to the orch daemon at unix:///nowhere/orch.sock. Start one: sudo orch daemon (socket set by ORCH_HOST)\n"),
            (ran.Code, ran.Error));
        Assert.Contains("needs a client certificate and the daemon's CA",
            (await Run.OrchAsync(["ps"], environment: ("DOCKER_HOST", "tcp://1.2.3.4:2375"))).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "orch: unknown command: orch servce, did you mean 'service'?", "servce", "ls")]
    [InlineData(1, "orch: unknown command: orch service lss, did you mean 'ls'?", "service", "lss")]
    [InlineData(125, "unknown flag: --foo", "service", "ls", "--foo")]
    [InlineData(125, "unknown flag: --foo", "service", "rm", "--foo", "x")]
    [InlineData(125, "unknown flag: --replica, did you mean --replicas?", "service", "create", "--replica", "3", "busybox")]
    [InlineData(1, "orch: 'orch service rm' requires at least 1 argument", "service", "rm")]
    [InlineData(1, "orch: 'orch service create' requires at least 1 argument", "service", "create")]
    [InlineData(1, "orch: 'orch service ls' accepts no arguments", "service", "ls", "x")]
    [InlineData(1, "orch: unknown command: orch frob", "frob", "inspect", "x")]
    [InlineData(1, "orch: unknown command: orch logn, did you mean 'login'?", "logn", "-u", "me")]
    [InlineData(1, "orch: unknown command: orch image frob", "image", "frob", "-x")]
    [InlineData(125, "flag needs an argument: --name", "run", "--name")]
    [InlineData(125, "flag needs an argument: -itp", "run", "-itp")]
    [InlineData(
        125, "invalid argument 'maybe' for --privileged: it is a switch, so write true or false", "run", "--privileged=maybe", "busybox")]
    [InlineData(125, "invalid argument '' for --force: it is a switch, so write true or false", "rm", "c", "--force=")]
    [InlineData(1, "invalid value 'soon' for --timeout: it must be a whole number", "stop", "-t", "soon", "c")]
    public async Task Wrong_usage_is_reported_with_a_hint(int code, string firstLine, params string[] args)
    {
        var ran = await Run.OrchAsync(args);
        Assert.Equal((code, firstLine), (ran.Code, ran.Error.Split('\n')[0]));
        Assert.Contains("--help' for more information", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unsupported_flags_are_refused_with_their_reasons()
    {
        var create = await Run.OrchAsync(["create", "--use-api-socket", "busybox"]);
        Assert.NotEqual(0, create.Code);
        Assert.Contains("--use-api-socket cannot be used: orch does not mount", create.Error, StringComparison.Ordinal);
        Assert.Equal(
            "max-concurrent can only be used with replicated-job mode\n",
            (await Run.OrchAsync(["service", "create", "--max-concurrent", "2", "busybox"])).Error);
        Assert.Equal(
            "replicas can only be used with replicated or replicated-job mode\n",
            (await Run.OrchAsync(["service", "create", "--mode", "global-job", "--replicas", "2", "busybox"])).Error);
    }

    [Theory]
    [InlineData("trust", "sign", "x")]
    [InlineData("checkpoint", "create", "c", "one")]
    public async Task A_command_that_only_docker_has_is_refused_with_the_reason(params string[] args)
    {
        var ran = await Run.OrchAsync(args);
        Assert.Equal(1, ran.Code);
        Assert.StartsWith($"orch has no command '{args[0]}': orch ", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run")]
    [InlineData("build")]
    [InlineData("pull")]
    [InlineData("push")]
    public async Task A_flag_that_can_have_no_effect_says_so(string command) =>
        Assert.Matches("--disable-content-trust +.*no effect", (await Run.OrchAsync([command, "--help"])).Out);

    [Fact]
    public async Task The_help_has_the_order_of_words_that_works()
    {
        var help = await Run.OrchAsync(["run", "--help"]);
        Assert.Contains("Usage:\n  orch run [OPTIONS] IMAGE [COMMAND]\n", help.Out, StringComparison.Ordinal);
        Assert.Contains("--isolation", help.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("--use-api-socket", help.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_debug_each_call_to_the_daemon_is_printed()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", """{"Volumes":[]}""");
        Assert.Equal("GET /volumes: 200\n", (await engine.RunAsync("--log-level", "debug", "volume", "ls", "-q")).Error);
        Assert.Contains(
            "unable to parse logging level: loud", (await engine.RunAsync("-l", "loud", "volume", "ls")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_word_that_looks_like_a_flag_may_follow_two_dashes()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("DELETE /services/-x", "", 200);
        Assert.Equal((0, "-x\n"), await Outcome(engine, "service", "rm", "--", "-x"));

        static async Task<(int, string)> Outcome(FakeEngine engine, params string[] args)
        {
            var ran = await engine.RunAsync(args);
            return (ran.Code, ran.Out);
        }
    }

    [Fact]
    public void The_version_is_the_assemblys() => Assert.Equal(
        Release.Version,
        System.Reflection.CustomAttributeExtensions.GetCustomAttribute<System.Reflection.AssemblyInformationalVersionAttribute>(
            typeof(Orchestrator.Server.Program).Assembly)?.InformationalVersion);

    [Fact]
    public async Task Every_command_can_print_its_usage()
    {
        var root = await Run.OrchAsync(["--help"]);
        Assert.Equal(0, root.Code);
        foreach (var name in Orchestrator.Cli.Commands.CommandTable.Names)
        {
            Assert.Contains($"  {name}", root.Out, StringComparison.Ordinal);
            var help = await Run.OrchAsync([name, "--help"]);
            Assert.True(help.Code == 0 && help.Out.Contains("Usage:", StringComparison.Ordinal), $"{name}: {help.Error}");
        }
    }

    [Fact]
    public async Task A_failure_that_came_without_words_is_asked_for_again()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("HEAD /containers/web/archive", "", 500)
            .On("GET /containers/web/archive", """{"message":"the layer of web is damaged"}""", 500);
        var ran = await engine.RunAsync("cp", "/etc/hostname", "web:/etc");
        Assert.Equal((1, "Error response from daemon: the layer of web is damaged\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task The_words_of_a_command_are_not_taken_for_commands_of_ours()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /containers/web/exec", """{"message":"no such container: web"}""", 404);
        var ran = await engine.RunAsync("exec", "web", "ps");
        Assert.Equal((1, "Error response from daemon: no such container: web\n"), (ran.Code, ran.Error));
    }

    [Fact]
    public async Task A_failure_of_one_name_does_not_stop_the_others()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("DELETE /services/b", "", 200);
        var ran = await engine.RunAsync("service", "rm", "a", "b");
        Assert.Equal((1, "b\n"), (ran.Code, ran.Out));
        Assert.StartsWith("Error response from daemon: page not found", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_that_the_daemon_lacks_asks_for_an_upgrade()
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await engine.RunAsync("volume", "verify", "data");
        Assert.Equal(1, ran.Code);
        Assert.EndsWith("is older than this client and has no such command: upgrade it.\n", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scaling_sends_the_spec_of_the_version_that_was_read()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services/hello_web", ListedService.Json).On("GET /services", "[]").On("GET /tasks", "[]")
            .On("POST /services/svc1svc1svc1svc1svc1svc1s/update", "{}");
        var ran = await engine.RunAsync("service", "scale", "-d", "hello_web=5");
        Assert.Equal((0, "hello_web scaled to 5\n"), (ran.Code, ran.Out));
        var (call, body) = engine.Calls[^1];
        Assert.EndsWith("?version=7", call, StringComparison.Ordinal);
        Assert.Equal(5UL, ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(body)).Mode.Replicated!.Replicas);
    }

    [Fact]
    public async Task A_failed_build_ends_with_the_daemons_words()
    {
        await using var engine = await FakeEngine.StartAsync();
        var folder = Directory.CreateTempSubdirectory("orch-build-").FullName;
        try
        {
            File.WriteAllText(Path.Combine(folder, "Dockerfile"), "FROM scratch\n");
            engine.On("POST /build", """{"stream":"Step 1/1\n"}{"errorDetail":{"message":"no such image"},"error":"no such image"}""");
            var ran = await engine.RunAsync("build", "-t", "x", folder);
            Assert.Equal((1, "Step 1/1\n", "no such image\n"), (ran.Code, ran.Out, ran.Error));
            Assert.Contains("FROM scratch", engine.Calls[0].Body, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
