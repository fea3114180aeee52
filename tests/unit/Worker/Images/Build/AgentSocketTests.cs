using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build.Context;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class AgentSocketTests
{
    [Fact]
    public async Task A_socket_in_a_long_path_leads_to_the_agent_and_back()
    {
        var top = Directory.CreateTempSubdirectory("orch-test-");
        try
        {
            using var agent = new AgentSocket(top.FullName, (requests, _) => requests.Select(r => (byte[])[.. r, 2]));
            using var forwarded = new AgentSocket(
                top.CreateSubdirectory(new string('a', 120)).FullName, (requests, stop) =>
                    AgentSocket.CallAsync(agent.Path, requests, stop));
            await using var ssh = await RpcConnects.Unix(forwarded.Address)(default);
            await ssh.WriteAsync(new byte[] { 1 });
            var response = new byte[2];
            await ssh.ReadExactlyAsync(response);
            Assert.Equal([1, 2], response);
        }
        finally
        {
            top.Delete(recursive: true);
        }
    }
}
