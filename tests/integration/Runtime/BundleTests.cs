using System.Text.Json;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Tests.Integration.Runtime;

/// <summary><c>orch runtime</c> with a bundle, as containerd and Podman call it.</summary>
public sealed class BundleTests : IAsyncLifetime
{
    private BundleHost host = null!;

    public ValueTask InitializeAsync()
    {
        RuntimeHost.NeedRoot();
        host = new BundleHost();
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        if (host is not null)
            await host.DisposeAsync();
    }

    [Fact]
    public async Task A_container_waits_for_its_start_runs_and_is_deleted()
    {
        (await host.CreateAsync(host.Spec("sh", "-c", "hostname; cat /proc/1/comm; exec sleep 1000"))).Succeeded();
        Assert.Equal("created", await host.StatusAsync());
        Assert.Equal("", host.Read("output"));
        Assert.True(Directory.Exists($"/proc/{host.Read("pid")}"));

        (await host.OrchAsync("start", "c")).Succeeded();
        await Shell.EventuallyAsync(
            "the output", () => Task.FromResult(host.Read("output")), o => o == "orch\nsh\n");
        Assert.Equal("running", await host.StatusAsync());
        Assert.Contains("cannot start an already running container", (await host.OrchAsync("start", "c")).Error, StringComparison.Ordinal);
        Assert.Contains("that is not stopped: running", (await host.OrchAsync("delete", "c")).Error, StringComparison.Ordinal);

        (await host.OrchAsync("kill", "c", "KILL")).Succeeded();
        await host.EventuallyAsync("stopped");
        (await host.OrchAsync("delete", "c")).Succeeded();
        Assert.Contains("does not exist", (await host.OrchAsync("state", "c")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_passes_streams_and_exit_code_and_leaves_nothing()
    {
        host.Write(host.Spec("sh", "-c", "read word; echo got $word; echo bad >&2; exit 7"));
        var ran = await Shell.RunAsync(OrchBinary.Path, ["runtime", "--root", $"{host.Path}/state", "run", "-b", host.Path, "c"], "this\n");
        Assert.Equal((7, "got this\n", "bad\n"), (ran.ExitCode, ran.Output, ran.Error));
        Assert.Empty(Directory.EnumerateFileSystemEntries($"{host.Path}/state"));
    }

    [Fact]
    public async Task A_program_that_does_not_exist_fails_the_creation_with_the_words_that_callers_look_for()
    {
        Assert.Equal(1, (await host.CreateAsync(host.Spec("nothing"))).ExitCode);
        using var line = JsonDocument.Parse(host.Read("log"));
        Assert.Equal("exec: \"nothing\": executable file not found in $PATH", line.RootElement.GetProperty("msg").GetString());
        Assert.Empty(Directory.EnumerateFileSystemEntries($"{host.Path}/state"));
    }

    [Fact]
    public async Task Another_program_joins_the_container_and_a_paused_one_refuses_it()
    {
        (await host.CreateAsync(host.Spec("sleep", "1000"))).Succeeded();
        (await host.OrchAsync("start", "c")).Succeeded();
        var ran = await host.OrchAsync("exec", "--user", "5:6", "--env", "A=b", "c", "sh", "-c", "id -u; id -g; hostname; echo $A; exit 3");
        Assert.Equal((3, "5\n6\norch\nb\n"), (ran.ExitCode, ran.Output));

        (await host.OrchAsync("pause", "c")).Succeeded();
        Assert.Equal("paused", await host.StatusAsync());
        Assert.Contains("cannot exec in a paused container", (await host.OrchAsync("exec", "c", "true")).Error, StringComparison.Ordinal);
        (await host.OrchAsync("resume", "c")).Succeeded();
        Assert.Equal("running", await host.StatusAsync());
    }

    [Fact]
    public async Task Hooks_run_in_order_with_the_containers_state()
    {
        OciHook Hook(string name) => new()
        {
            Path = RuntimeHost.Busybox,
            Args = ["sh", "-c", $"echo {name} $(grep -o '\"status\": \"[a-z]*\"' | cut -d'\"' -f4) >> {host.Path}/hooks"],
            Env = ["PATH=/bin:/usr/bin"],
        };
        (await host.CreateAsync(host.Spec("true") with
        {
            Hooks = new OciHooks
            {
                Prestart = [Hook("prestart")],
                CreateRuntime = [Hook("createRuntime")],
                CreateContainer = [Hook("createContainer")],
                StartContainer = [new OciHook { Path = "/bin/touch", Args = ["touch", "/started"] }],
                Poststart = [new OciHook { Path = "/bin/false" }, Hook("poststart")],
                Poststop = [Hook("poststop")],
            },
        })).Succeeded();
        Assert.False(File.Exists($"{host.Path}/rootfs/started"));
        (await host.OrchAsync("start", "c")).Succeeded();
        Assert.True(File.Exists($"{host.Path}/rootfs/started"));
        await host.EventuallyAsync("stopped");
        (await host.OrchAsync("delete", "c")).Succeeded();
        Assert.Equal("prestart creating\ncreateRuntime creating\ncreateContainer creating\npoststart running\npoststop stopped\n",
            host.Read("hooks"));
    }

    [Fact]
    public async Task A_hook_that_fails_fails_the_creation_and_its_output_is_the_reason()
    {
        var hooks = new OciHooks { CreateRuntime = [new OciHook { Path = "/bin/sh", Args = ["sh", "-c", "echo no network >&2; exit 4"] }] };
        Assert.Equal(1, (await host.CreateAsync(host.Spec("true") with { Hooks = hooks })).ExitCode);
        Assert.Contains("the createRuntime hook /bin/sh ended with 4: no network", host.Read("log"), StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries($"{host.Path}/state"));
    }

    [Fact]
    public async Task A_tmpfs_starts_with_what_it_covers_and_changes_stay_in_it()
    {
        Directory.CreateDirectory($"{host.Path}/rootfs/data/deep");
        File.WriteAllText($"{host.Path}/rootfs/data/deep/word", "here\n");
        File.CreateSymbolicLink($"{host.Path}/rootfs/data/link", "deep/word");
        var spec = host.Spec("sh", "-c", "cat /data/link; touch /data/new; ls /data");
        host.Write(
            spec with
            {
                Mounts = spec.Mounts.Add(
                    new OciMount { Destination = "/data", Type = "tmpfs", Source = "tmpfs", Options = ["tmpcopyup", "nosuid"] }),
            });
        Assert.Equal("here\ndeep\nlink\nnew\n", (await host.OrchAsync("run", "-b", host.Path, "c")).Succeeded().Output);
        Assert.False(File.Exists($"{host.Path}/rootfs/data/new"));
    }

    [Fact]
    public async Task A_bind_mount_takes_the_option_for_access_times()
    {
        Directory.CreateDirectory($"{host.Path}/shared");
        var spec = host.Spec("grep", "/data", "/proc/self/mountinfo");
        host.Write(
            spec with
            {
                Mounts = spec.Mounts.Add(
                    new OciMount { Destination = "/data", Source = $"{host.Path}/shared", Options = ["bind", "noatime", "ro"] }),
            });
        Assert.Contains(" ro,noatime ", (await host.OrchAsync("run", "-b", host.Path, "c")).Succeeded().Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_user_namespace_has_the_mapping_of_the_config()
    {
        var spec = host.Spec("cat", "/proc/self/uid_map");
        foreach (var path in Directory.EnumerateDirectories($"{host.Path}/rootfs").Prepend($"{host.Path}/rootfs"))
            File.SetUnixFileMode(path, (UnixFileMode)0x1ff);
        File.SetUnixFileMode(host.Path, (UnixFileMode)0x1ed);
        host.Write(spec with
        {
            Linux = spec.Linux with
            {
                Namespaces = spec.Linux.Namespaces.Add(new OciNamespace { Type = "user" }),
                UidMappings = [new OciIdMapping { HostId = 100000, Size = 1000 }],
                GidMappings = [new OciIdMapping { HostId = 100000, Size = 1000 }],
            },
        });
        var ran = (await host.OrchAsync("run", "-b", host.Path, "c")).Succeeded();
        Assert.Equal(["0", "100000", "1000"], ran.Output.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(w => w.Trim()));
    }
}
