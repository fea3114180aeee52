using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class ResticErrorsTests
{
    private const string Repository = "/srv/backups";
    private const string NoConfig = "Fatal: unable to open config file: ";
    private const string Question = "\nIs there a repository at the following location?\n" + Repository + "\n";

    [Theory]
    [InlineData("Fatal: wrong password or no key found", "the password does not open /srv/backups: ")]
    [InlineData("unable to create lock in backend: repository is already locked by PID 7", "another restic has locked /srv/backups: ")]
    [InlineData("write /srv/backups/data/00: no space left on device", "a disk is full: ")]
    [InlineData("exec: \"ssh\": executable file not found in $PATH", "SFTP needs ssh on this node: ")]
    [InlineData("subprocess ssh: Host key verification failed.", "the host key of /srv/backups is not in SSH_KNOWN_HOSTS: ")]
    [InlineData("subprocess ssh: backup@nas.example: Permission denied (publickey).", "/srv/backups has refused the login: ")]
    [InlineData(NoConfig + "Stat: Access Denied." + Question, "/srv/backups has refused the keys: ")]
    [InlineData(NoConfig + "x509: certificate signed by unknown authority" + Question, "the certificate of /srv/backups is not trusted: ")]
    [InlineData(NoConfig + "dial tcp: connect: connection refused" + Question, "/srv/backups does not respond: ")]
    [InlineData("Fatal: ciphertext verification failed", "/srv/backups is damaged: ")]
    [InlineData("""{"message_type":"exit_error","message":"odd"}""", "restic has failed with exit code 1 on /srv/backups (restic: odd)")]
    public void A_failure_becomes_a_sentence_about_its_cause(string errors, string sentence) =>
        Assert.StartsWith(sentence, Describe(errors).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("stat /srv/backups/config: no such file or directory", true)]
    [InlineData("Stat: The specified key does not exist.", true)]
    [InlineData("Stat: Access Denied.", false)]
    [InlineData("dial tcp: connect: connection refused", false)]
    public void A_repository_is_missing_only_if_its_back_end_says_so(string reason, bool isMissing) =>
        Assert.Equal(isMissing ? ResticFailure.NoRepository : ResticFailure.Other, Describe(NoConfig + reason + Question).Failure);

    [Theory]
    [InlineData("Stat: The specified bucket does not exist", true)]
    [InlineData("dial tcp: connect: connection refused", false)]
    public void A_run_that_stalls_on_a_missing_bucket_has_found_no_repository(string last, bool isMissing)
    {
        const string Retry = "Stat(<config/>) returned error, retrying after 1.5s: ";
        var failure = Describe($"{Retry}Stat: The specified bucket does not exist\n{Retry}{last}\n", isStalled: true);

        Assert.Equal(isMissing ? ResticFailure.NoRepository : ResticFailure.Other, failure.Failure);
    }

    [Fact]
    public void A_stalled_run_counts_as_a_repository_that_does_not_respond() => Assert.Equal(
        "/srv/backups does not respond: check that its server runs, and that this node can reach it",
        Describe("signal interrupt received, cleaning up\n", isStalled: true).Message);

    [Theory]
    [InlineData("snapshot", "The specified key does not exist.", "a file of /srv/backups is missing: ")]
    [InlineData("index", "open /srv/backups/index/22706655f6: no such file or directory", "a file of /srv/backups is missing: ")]
    [InlineData("data", "file does not exist", "a file of /srv/backups is missing: ")]
    [InlineData("snapshot", "dial tcp: connect: connection refused", "/srv/backups does not respond: ")]
    public void A_run_that_stalls_on_a_deleted_file_does_not_blame_the_server(string type, string reason, string sentence)
    {
        var failure = Describe($"Load(<{type}/22706655f6>, 0, 0) returned error, retrying after 5.6s: {reason}\n", isStalled: true);

        Assert.StartsWith(sentence, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_detail_has_the_last_three_lines_without_secrets_or_a_stack_trace() => Assert.EndsWith(
        "(restic: two; three; key ***)", Describe("one\ntwo\nthree\nkey hunter2\nmain.run\n\t/restic/main.go:12\n").Message,
        StringComparison.Ordinal);

    private static ResticException Describe(string errors, bool isStalled = false) =>
        ResticErrors.Describe(new(1, "", errors, isStalled), Repository, text => text.Replace("hunter2", "***", StringComparison.Ordinal));
}
