using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Tests.Unit.Manager.Backups;

public sealed class BackupFileTests
{
    private static readonly ClusterState State = BackupScene.Make().State;
    private static readonly byte[] File = BackupScene.Write(State);

    [Fact]
    public async Task A_passphrase_opens_what_it_sealed()
    {
        var (header, state) = await BackupFile.ReadAsync(File, BackupScene.Passphrase, TestContext.Current.CancellationToken);
        Assert.Equal(("swarm", "host-1", Scene.Start), (header.Swarm, header.Host, header.Created));
        Assert.Equal(StateSnapshot.Digest(State), StateSnapshot.Digest(state));
    }

    /// <summary>The file stays as release 0.5.0 wrote it. A later format gets a file of its own beside it.</summary>
    [Fact]
    public async Task Every_later_release_opens_the_backups_of_this_one()
    {
        var file = await System.IO.File.ReadAllBytesAsync(
            Checkout.At("tests/unit/Manager/Backups/Golden/0.5.0.orch-backup"), TestContext.Current.CancellationToken);
        var (header, state) = await BackupFile.ReadAsync(file, BackupScene.Passphrase, TestContext.Current.CancellationToken);
        Assert.Equal(("0.5.0", "vm"), (header.Release, header.Host));
        Assert.Equal("hidden\n", Encoding.UTF8.GetString(Assert.Single(state.Secrets.Values).Spec.Data!));
        Assert.Equal("settings", Assert.Single(state.Configs.Values).Spec.Name);
        Assert.Equal("7", Assert.Single(state.Nodes.Values).Spec.Labels["rack"]);
        Assert.Equal(["ingress", "inner"], state.Networks.Values.Select(n => n.Name).Order(StringComparer.Ordinal));
        var service = Assert.Single(state.Services.Values);
        Assert.Equal(("web", 2UL, "password"), (service.Spec.Name, service.Spec.Mode.Replicated!.Replicas,
            service.Spec.TaskTemplate.ContainerSpec!.Secrets.Single().SecretName));
        Assert.Equal(2, state.Tasks.Scan().Count(t => t.DesiredState <= Orchestrator.Shared.Model.TaskState.Running));
        Assert.Equal((32, true), (state.Security!.UnlockKey!.Length, state.Swarm!.Spec.EncryptionConfig.AutoLockManagers));
    }

    [Fact]
    public async Task Only_the_private_key_opens_what_its_public_key_sealed()
    {
        using var pair = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        var open = new BackupSecret(null, pair.ExportPkcs8PrivateKeyPem());
        var file = BackupScene.Write(State, new(null, pair.ExportSubjectPublicKeyInfoPem()));
        var (_, state) = await BackupFile.ReadAsync(file, open, TestContext.Current.CancellationToken);
        Assert.Equal(StateSnapshot.Digest(State), StateSnapshot.Digest(state));

        Assert.StartsWith("the key does not open this backup",
            await BackupScene.RefusalAsync(file, new(null, other.ExportPkcs8PrivateKeyPem())), StringComparison.Ordinal);
        Assert.StartsWith("the key does not open this backup",
            await BackupScene.RefusalAsync(file, new(null, pair.ExportSubjectPublicKeyInfoPem())), StringComparison.Ordinal);
        Assert.Equal("the backup is sealed with a key, not with a passphrase", await BackupScene.RefusalAsync(file));
        Assert.Equal("the backup is sealed with a passphrase, not with a key", await BackupScene.RefusalAsync(File, open));
    }

    [Fact]
    public void Nothing_of_the_state_can_be_read_in_the_file()
    {
        var text = Encoding.Latin1.GetString(File);
        Assert.StartsWith("orch-backup 1\n{\"Release\":", text, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE KEY", text, StringComparison.Ordinal);
        Assert.NotEqual(File, BackupScene.Write(State)); // a key of its own for each backup
    }

    [Fact]
    public async Task Each_unusable_file_is_refused_with_its_reason()
    {
        const string Damaged = "the backup is damaged or incomplete";
        Assert.Equal("the backup is empty", await BackupScene.RefusalAsync([]));
        Assert.StartsWith(
            "this is not a backup of a swarm", await BackupScene.RefusalAsync("PK\u0003\u0004"u8.ToArray()), StringComparison.Ordinal);
        Assert.StartsWith(Damaged, await BackupScene.RefusalAsync("orch-backup 1\n{}\n"u8.ToArray()), StringComparison.Ordinal);
        Assert.StartsWith(Damaged, await BackupScene.RefusalAsync(File[..^1]), StringComparison.Ordinal);
        foreach (var at in new[] { 12, 40, File.Length / 2, File.Length - 1 })
        {
            var flipped = File.ToArray();
            flipped[at] ^= 1;
            Assert.StartsWith(Damaged, await BackupScene.RefusalAsync(flipped), StringComparison.Ordinal);
        }

        Assert.Equal("the passphrase is wrong", await BackupScene.RefusalAsync(File, new("wrong horse", null)));
    }

    [Theory]
    [InlineData("orch-backup 1", "orch-backup 2", "the backup has format 2")]
    [InlineData("\"Release\":\"0.", "\"Release\":\"9.", "orch 9.")]
    [InlineData("\"Rounds\":600000", "\"Rounds\":999999999", "the backup is sealed in a way that this release does not know")]
    [InlineData("host-1", "host-2", "the passphrase is wrong")] // the header cannot be exchanged
    public async Task A_backup_of_a_later_release_is_refused_before_it_is_opened(string written, string later, string reason)
    {
        var text = Encoding.Latin1.GetString(File.AsSpan(..^32)).Replace(written, later, StringComparison.Ordinal);
        var file = Encoding.Latin1.GetBytes(text);
        Assert.StartsWith(reason, await BackupScene.RefusalAsync([.. file, .. SHA256.HashData(file)]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, "needs a passphrase or a key")]
    [InlineData("", "", "needs a passphrase or a key")]
    [InlineData("passphrase", "key", "not both")]
    [InlineData("short", null, "too short")]
    [InlineData(null, "-----BEGIN NOTHING-----", "not an elliptic-curve key")]
    public void A_backup_that_would_not_be_safe_is_not_written(string? passphrase, string? key, string reason) =>
        Assert.Contains(
            reason, Assert.Throws<BackupException>(() => BackupScene.Write(State, new(passphrase, key))).Message, StringComparison.Ordinal);
}
