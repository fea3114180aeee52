using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class SandboxSocketTests
{
    [Theory]
    [InlineData("LICENSE")] // like the file of a namespace that is unmounted and not yet deleted
    [InlineData("deleted")]
    public async Task A_namespace_that_is_being_removed_has_no_ports(string file)
    {
        using var sockets = new SandboxSockets();
        Assert.Empty(await sockets.ListeningPortsAsync(Checkout.At(file), hasOnlyIpv6: false));
    }
}
