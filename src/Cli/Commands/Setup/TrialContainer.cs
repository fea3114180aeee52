using Orchestrator.Shared.Model.Json;
using System.Formats.Tar;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Runs <c>true</c> in a container. The image has only links into the server's /usr, so no registry is needed.</summary>
internal static class TrialContainer
{
    private const string Image = "orch-setup-trial";

    /// <exception cref="CommandException">The program has failed.</exception>
    internal static async Task RunAsync(EngineClient client, CancellationToken stop)
    {
        using var archive = new ByteArrayContent(WriteImage());
        using (var response = await client.OpenAsync(HttpMethod.Post, $"/images/create?fromSrc=-&repo={Image}", archive, stop))
            await ProgressStream.WriteAsync(response, TerminalWriter.Discard, stop);
        try
        {
            if (await RunContainerAsync(client, stop) is not 0 and var code)
                throw new CommandException($"the test program 'true' exited with code {code}");
        }
        finally
        {
            await client.SendAsync(HttpMethod.Delete, $"/images/{Image}?force=1", CancellationToken.None);
        }
    }

    private static async Task<long> RunContainerAsync(EngineClient client, CancellationToken stop)
    {
        var request = new ContainerCreateRequest { Image = Image, Cmd = ["true"], HostConfig = new() { Binds = ["/usr:/usr:ro"] } };
        var id = (await client.SendAsync<ContainerCreateRequest, ContainerCreateReply>(HttpMethod.Post, "/containers/create", request, stop)).Id;
        try
        {
            await client.SendAsync(HttpMethod.Post, $"/containers/{id}/start", stop);
            return (await client.SendRawAsync(
                HttpMethod.Post, $"/containers/{id}/wait", body: null, body => ModelJson.Read<ContainerWaitReply>(body), stop)).StatusCode;
        }
        finally
        {
            await client.SendAsync(HttpMethod.Delete, $"/containers/{id}?force=1", CancellationToken.None);
        }
    }

    private static byte[] WriteImage()
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes))
        {
            foreach (var name in (string[])["bin", "lib", "lib64"])
                tar.WriteEntry(new PaxTarEntry(TarEntryType.SymbolicLink, name) { LinkName = $"usr/{name}" });
        }

        return bytes.ToArray();
    }
}
