using System.Diagnostics;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A real S3 server (SeaweedFS) or SFTP server (OpenSSH) on the loopback address of a host.</summary>
internal sealed class BackupServer(OrchHost host, int port, string[] command) : IAsyncDisposable
{
    private Process? process;

    internal required string Repository { get; init; }

    /// <summary>The content of the secret that <c>env</c> names.</summary>
    internal required string Keys { get; init; }

    /// <summary>Keys of the right form that the server refuses.</summary>
    internal required string WrongKeys { get; init; }

    internal static async Task<BackupServer> StartAsync(OrchHost host, string protocol)
    {
        var folder = Directory.CreateDirectory($"{host.Root}/server").FullName;
        var server = await (protocol == "s3" ? PrepareS3Async(host, folder) : PrepareSftpAsync(host, folder));
        try
        {
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    internal async Task StartAsync()
    {
        process = Process.Start(
            host.Inside[0], [.. host.Inside[1..], "sh", "-c", $"exec \"$@\" >>{host.Root}/server.log 2>&1", "sh", .. command]);
        await Shell.EventuallyAsync(
            "a listening server", () => host.InsideAsync("ss", "-Hltn", $"sport = {port}"), sockets => sockets.Output.Length > 0);
    }

    internal async Task StopAsync()
    {
        if (process is null)
            return;
        await Shell.RunAsync("kill", [$"{process.Id}"]);
        await process.WaitForExitAsync();
        process.Dispose();
        process = null;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private static async Task<BackupServer> PrepareS3Async(OrchHost host, string folder)
    {
        await File.WriteAllTextAsync($"{folder}/users.json", """
            {"identities": [{"name": "shop", "credentials": [{"accessKey": "shop", "secretKey": "open sesame"}], "actions": ["Admin"]}]}
            """);
        string[] command =
        [
            await ClientPrograms.CondaAsync("seaweedfs", "4.18", "weed"), "server", $"-dir={folder}", "-ip=127.0.0.1", "-s3",
            $"-s3.config={folder}/users.json", "-master.telemetry=false", "-volume.max=20", "-volume.preStopSeconds=0",
        ];
        return new(host, 8333, command)
        {
            Repository = "s3:http://127.0.0.1:8333/shop",
            Keys = "AWS_ACCESS_KEY_ID=shop\nAWS_SECRET_ACCESS_KEY=open sesame\n",
            WrongKeys = "AWS_ACCESS_KEY_ID=shop\nAWS_SECRET_ACCESS_KEY=open barley\n",
        };
    }

    private static async Task<BackupServer> PrepareSftpAsync(OrchHost host, string folder)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/sshd"), "needs the package openssh-server");
        Directory.CreateDirectory("/run/sshd");
        foreach (var key in new[] { "server", "client", "stranger" })
            (await Shell.RunAsync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", $"{folder}/{key}"])).Succeeded();
        var known = $"SSH_KNOWN_HOSTS=[127.0.0.1]:2222 {await File.ReadAllTextAsync($"{folder}/server.pub")}";
        string[] command =
        [
            "/usr/sbin/sshd", "-De", "-f", "/dev/null", "-h", $"{folder}/server", "-o", "ListenAddress=127.0.0.1:2222", "-o", "PidFile=none",
            "-o", $"AuthorizedKeysFile={folder}/client.pub", "-o", "StrictModes=no", "-o", "Subsystem=sftp internal-sftp",
        ];
        return new(host, 2222, command)
        {
            Repository = $"sftp://root@127.0.0.1:2222/{folder}/shop",
            Keys = $"{known}SSH_PRIVATE_KEY={await File.ReadAllTextAsync($"{folder}/client")}",
            WrongKeys = $"{known}SSH_PRIVATE_KEY={await File.ReadAllTextAsync($"{folder}/stranger")}",
        };
    }
}
