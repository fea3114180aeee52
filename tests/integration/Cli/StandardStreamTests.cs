namespace Orchestrator.Tests.Integration.Cli;

/// <summary>The client among other programs, which share its files and pipes.</summary>
public sealed class StandardStreamTests
{
    [Fact]
    public async Task The_client_shares_a_files_offset_ends_with_its_reader_and_waits_for_a_full_pipe()
    {
        await using var host = await CliHost.StartAsync();
        (await host.OrchAsync("run", "-d", "--name", "idle", "busybox", "sleep", "1000")).Succeeded();
        var exec = $"{host.CommandLine} exec";
        const string unblock = "python3 -c 'import os; os.set_blocking(0, False); os.set_blocking(1, False)'";
        var ran = await Shell.RunAsync("sh", ["-ec", $$"""
            cd {{host.Root}}
            { echo one; {{exec}} idle sh -c 'echo two; sleep 0.1; echo three >&2'; echo four; } >file 2>&1
            cat file
            {{exec}} idle yes | head -n 1
            (sleep 1; head -c 1000000 /dev/zero) | ({{unblock}}; {{exec}} -i idle cat) | (sleep 2; wc -c)
            """]);
        Assert.Equal("one\ntwo\nthree\nfour\ny\n1000000\n", ran.Succeeded().Output);
    }
}
