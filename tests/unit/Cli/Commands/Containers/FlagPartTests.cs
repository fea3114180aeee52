using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Containers.Creation;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Cli.Commands.Containers;

/// <summary>The parts of <see cref="RunFlags"/>, each on its own.</summary>
public sealed class FlagPartTests
{
    private static readonly ContainerCreateRequest Empty = new() { Image = "busybox" };

    private static Invocation Parse(IEnumerable<Option> options, params string[] words)
    {
        var command = new RootCommand();
        foreach (var option in options)
            command.Options.Add(option);
        var parsed = command.Parse(words);
        Assert.Empty(parsed.Errors);
        return new Invocation(parsed, new Shell
        {
            Out = new(TextWriter.Null),
            Error = new(TextWriter.Null),
            OpenInput = () => Stream.Null,
            RawOut = Stream.Null,
            RawError = Stream.Null,
            Environment = new Dictionary<string, string> { ["HOME"] = "/home/ann", ["TOKEN"] = "t" },
            Folder = "/work/app",
            Time = TimeProvider.System,
        });
    }

    [Theory]
    [InlineData(false, "", "stdout stderr")]
    [InlineData(false, "-i", "stdin stdout stderr")]
    [InlineData(true, "-i", "")]
    [InlineData(false, "-i -a stdout", "stdin stdout")]
    [InlineData(true, "-a STDERR", "stderr")]
    public void Interactive_attaches_stdin_unless_the_container_is_detached(bool detached, string words, string expected)
    {
        var flags = new StreamFlags();
        using var call = Parse(flags.All, words.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var attached = flags.Attached(call, detached);
        Assert.Equal(
            expected, string.Join(' ', new[] { (attached.Stdin, "stdin"), (attached.Stdout, "stdout"), (attached.Stderr, "stderr") }
                .Where(s => s.Item1).Select(s => s.Item2)));
    }

    [Fact]
    public void Stdin_stays_open_after_the_caller_only_if_the_caller_is_not_attached_to_it()
    {
        var flags = new StreamFlags();
        using var call = Parse(flags.All, "-i");
        Assert.True(flags.Apply(call, flags.Attached(call, detached: true), Empty) is { OpenStdin: true, StdinOnce: false });
        Assert.True(flags.Apply(call, flags.Attached(call, detached: false), Empty) is { OpenStdin: true, StdinOnce: true });
    }

    [Theory]
    [InlineData("./data:/d", "/work/app/data:/d")]
    [InlineData("../data:/d:ro", "/work/data:/d:ro")]
    [InlineData("~/data:/d", "/home/ann/data:/d")]
    [InlineData("data:/d", "data:/d")]
    [InlineData("/data:/d", "/data:/d")]
    public void Only_relative_sources_of_bind_mounts_become_absolute(string text, string expected)
    {
        var flags = new StorageFlags();
        using var call = Parse(flags.All, "-v", text);
        var request = flags.Apply(call, Empty);
        Assert.Equal([expected], request.HostConfig!.Binds);
        Assert.Empty(request.Volumes);
    }

    [Fact]
    public void A_volume_without_a_source_is_anonymous()
    {
        var flags = new StorageFlags();
        using var call = Parse(flags.All, "-v", "/d", "-v", "/d");
        var request = flags.Apply(call, Empty);
        Assert.Equal(["/d"], request.Volumes.Keys);
        Assert.Empty(request.HostConfig!.Binds);
    }

    [Fact]
    public void An_empty_entrypoint_removes_the_images_and_none_keeps_it()
    {
        var flags = new ProgramFlags();
        using var given = Parse(flags.All, "--entrypoint", "", "-e", "TOKEN", "-e", "ABSENT");
        var request = flags.Apply(given, Empty);
        Assert.Equal([""], request.Entrypoint);
        Assert.Equal(["TOKEN=t"], request.Env);
        using var absent = Parse(flags.All);
        Assert.Null(flags.Apply(absent, Empty).Entrypoint);
    }

    [Fact]
    public void The_first_network_is_the_mode_and_gets_the_address()
    {
        var flags = new NetworkFlags();
        using var call = Parse(flags.All, "--network", "front", "--network", "name=back,alias=db", "--ip", "10.0.0.9");
        var request = flags.Apply(call, Empty);
        Assert.Equal("front", request.HostConfig!.NetworkMode);
        var endpoints = request.NetworkingConfig!.EndpointsConfig;
        Assert.Equal("10.0.0.9", endpoints["front"]!.IpamConfig!.Ipv4Address);
        Assert.True(endpoints["back"] is { IpamConfig: null, Aliases: ["db"] });
    }

    [Theory]
    [InlineData("", "default", null)]
    [InlineData("--network host", "host", null)]
    [InlineData("--mac-address 92:d0:c6:0a:29:33", "default", "default")]
    public void A_network_without_settings_is_only_the_mode(string words, string mode, string? endpoint)
    {
        var flags = new NetworkFlags();
        using var call = Parse(flags.All, words.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var request = flags.Apply(call, Empty);
        Assert.Equal((mode, endpoint), (request.HostConfig!.NetworkMode, request.NetworkingConfig?.EndpointsConfig.Keys.Single()));
    }

    [Fact]
    public void An_address_that_the_network_flag_and_the_ip_flag_both_set_is_refused()
    {
        var flags = new NetworkFlags();
        using var call = Parse(flags.All, "--network", "name=a,ip=10.0.0.1", "--ip", "10.0.0.2");
        Assert.Contains("already sets", Assert.Throws<CommandException>(() => flags.Apply(call, Empty)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Limits_that_are_not_given_keep_the_daemons_defaults()
    {
        var flags = new LimitFlags();
        using var call = Parse(flags.All, "--memory-swap", "-1");
        Assert.True(
            flags.Apply(call,
                new HostConfig
                {
                    Privileged = true,
                }) is { Privileged: true, MemorySwap: -1, Memory: 0, PidsLimit: null, OomKillDisable: null });
    }
}
