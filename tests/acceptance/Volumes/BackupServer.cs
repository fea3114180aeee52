using System.Diagnostics;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A real S3 server (SeaweedFS) or SFTP server (OpenSSH) in a test's network.</summary>
internal sealed class BackupServer(BackupServer.Place place, int port, string[] command) : IAsyncDisposable
{
    private Process? process;

    internal int Pid => process?.Id ?? throw new InvalidOperationException("the server does not run");

    internal required string Repository { get; init; }

    /// <summary>The content of the secret that <c>env</c> names.</summary>
    internal required string Keys { get; init; }

    /// <summary>Keys of the right form that the server refuses.</summary>
    internal required string WrongKeys { get; init; }

    /// <summary>On the loopback address of the host.</summary>
    internal static Task<BackupServer> StartAsync(OrchHost host, string protocol) =>
        StartAsync(new Place([.. host.Inside], $"{host.Root}/server", "127.0.0.1"), protocol);

    internal static async Task<BackupServer> StartAsync(Place place, string protocol)
    {
        var folder = Directory.CreateDirectory(place.Folder).FullName;
        var server = await (protocol == "s3" ? PrepareS3Async(place, folder) : PrepareSftpAsync(place, folder));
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
            place.Inside[0], [.. place.Inside[1..], "sh", "-c", $"exec \"$@\" >>{place.Folder}.log 2>&1", "sh", .. command]);
        await Shell.EventuallyAsync(
            "a listening server", () => Shell.RunAsync(place.Inside[0], [.. place.Inside[1..], "ss", "-Hltn", $"sport = {port}"]),
            sockets => sockets.Output.Length > 0);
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

    private static async Task<BackupServer> PrepareS3Async(Place place, string folder)
    {
        await File.WriteAllTextAsync($"{folder}/users.json", """
            {"identities": [{"name": "shop", "credentials": [{"accessKey": "shop", "secretKey": "open sesame"}], "actions": ["Admin"]}]}
            """);
        string[] command =
        [
            await ClientPrograms.CondaAsync("seaweedfs", "4.18", "weed"), "server", $"-dir={folder}", $"-ip={place.Address}", "-s3",
            $"-s3.config={folder}/users.json", "-master.telemetry=false", "-volume.max=20", "-volume.preStopSeconds=0",
        ];
        return new(place, 8333, command)
        {
            Repository = $"s3:http://{place.Address}:8333/shop",
            Keys = "AWS_ACCESS_KEY_ID=shop\nAWS_SECRET_ACCESS_KEY=open sesame\n",
            WrongKeys = "AWS_ACCESS_KEY_ID=shop\nAWS_SECRET_ACCESS_KEY=open barley\n",
        };
    }

    private static async Task<BackupServer> PrepareSftpAsync(Place place, string folder)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/sshd"), "needs the package openssh-server");
        Directory.CreateDirectory("/run/sshd");
        foreach (var key in new[] { "server", "client", "stranger" })
            (await Shell.RunAsync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", $"{folder}/{key}"])).Succeeded();
        var known = $"SSH_KNOWN_HOSTS=[{place.Address}]:2222 {await File.ReadAllTextAsync($"{folder}/server.pub")}";
        string[] command =
        [
            "/usr/sbin/sshd", "-De", "-f", "/dev/null", "-h", $"{folder}/server", "-o", $"ListenAddress={place.Address}:2222",
            "-o", "PidFile=none", "-o", $"AuthorizedKeysFile={folder}/client.pub", "-o", "StrictModes=no",
            "-o", "Subsystem=sftp internal-sftp",
        ];
        return new(place, 2222, command)
        {
            Repository = $"sftp://root@{place.Address}:2222/{folder}/shop",
            Keys = $"{known}SSH_PRIVATE_KEY={await File.ReadAllTextAsync($"{folder}/client")}",
            WrongKeys = $"{known}SSH_PRIVATE_KEY={await File.ReadAllTextAsync($"{folder}/stranger")}",
        };
    }

    /// <param name="Inside">The command that runs another in the server's network, without a process of its own.</param>
    /// <param name="Folder">It gets the server's files. The log lies beside it.</param>
    internal sealed record Place(string[] Inside, string Folder, string Address);
}
