using System.Net.Sockets;

namespace Orchestrator.Tests.Integration.Hosts;

public sealed class BuildFlagTests
{
    [Fact]
    public async Task Outputs_have_exactly_the_files_of_the_result_and_leave_its_name()
    {
        await using var host = await OrchHost.StartAsync();
        var context = await ContextAsync(host, "FROM start\n");
        string[] build = ["build", "--build-context", $"start={context}", "-o", $"{host.Root}/out", context];
        (await host.OrchAsync([.. build, "-o", "type=image,name=named"])).Succeeded();
        (await host.OrchAsync(build)).Succeeded();
        Assert.Equal([$"{host.Root}/out/Dockerfile"], Directory.GetFileSystemEntries($"{host.Root}/out"));
        Assert.Equal("named\n", (await host.OrchAsync("images", "--format", "{{.Repository}}")).Output);
    }

    [Fact]
    public async Task An_agents_socket_has_the_owner_and_mode_of_its_mount()
    {
        await using var host = await OrchHost.StartAsync();
        await File.WriteAllBytesAsync($"{host.Root}/busybox.tar", TestImages.Busybox());
        (await host.OrchAsync("load", "-i", $"{host.Root}/busybox.tar")).Succeeded();
        using var agent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        agent.Bind(new UnixDomainSocketEndPoint($"{host.Root}/agent"));
        var context = await ContextAsync(
            host, "FROM busybox\nRUN --mount=type=ssh,uid=7,gid=9,mode=0660 stat -c %u:%g:%a $SSH_AUTH_SOCK\n");
        var built = (await host.OrchAsync("build", "--network", "none", "--ssh", $"default={host.Root}/agent", context)).Succeeded();
        Assert.Contains("\n7:9:660\n", built.Output, StringComparison.Ordinal);
    }

    private static async Task<string> ContextAsync(OrchHost host, string dockerfile)
    {
        var context = Directory.CreateDirectory($"{host.Root}/context").FullName;
        await File.WriteAllTextAsync($"{context}/Dockerfile", dockerfile);
        return context;
    }
}
