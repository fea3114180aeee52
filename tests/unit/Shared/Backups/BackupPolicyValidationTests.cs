using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Backups;

public sealed class BackupPolicyValidationTests
{
    private static readonly VolumeBackupPolicy Valid = new() { To = "/srv/backups", Password = "backup_password" };

    [Theory]
    [InlineData("/srv/backups")]
    [InlineData("sftp:backup@nas.example:/srv/shop")]
    [InlineData("sftp://backup@[2001:db8::1]:2222//srv/shop")]
    [InlineData("s3:https://s3.example:9000/shop/db")]
    [InlineData("s3:s3.example/shop")]
    public void A_folder_SFTP_and_S3_are_accepted(string to) => Assert.Empty(BackupPolicyValidation.Check(Valid with { To = to }));

    [Theory]
    [InlineData("", "is missing")]
    [InlineData("backups", "must be an absolute folder")]
    [InlineData("rclone:remote:shop", "must be an absolute folder")]
    [InlineData("/", "must not be /")]
    [InlineData("/srv/../backups", "contain '..'")]
    [InlineData("/srv/a\nb", "control characters")]
    [InlineData("/srv/{{.Task.Slot}}", "cannot be a template")]
    [InlineData("sftp:backup@nas.example", "has no path")]
    [InlineData("sftp:backup@-v:/srv", "invalid user, host or port")]
    [InlineData("sftp://backup@nas.example:70000//srv", "invalid user, host or port")]
    [InlineData("sftp:backup@nas.example:~/shop", "does not expand '~'")]
    [InlineData("sftp:backup:hunter2@nas.example:/srv", "must not contain a password")]
    [InlineData("sftp://backup:hunter2@nas.example//srv", "must not contain a password")]
    [InlineData("s3:https://key:hunter2@s3.example/shop", "must not contain keys")]
    [InlineData("s3:https://s3.example", "no valid host and bucket")]
    public void Another_repository_is_refused_without_repeating_its_password(string to, string reason)
    {
        var problem = Assert.Single(BackupPolicyValidation.Check(Valid with { To = to }));
        Assert.Equal("to", problem.Where);
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dayly", "7", "unknown period 'dayly': did you mean 'daily'?")]
    [InlineData("forever", "7", "unknown period 'forever': use last, hourly, daily, weekly, monthly, yearly, requested")]
    [InlineData("last", "0", "invalid count '0': expected a number from 1 to 100000")]
    [InlineData("last", "-1", "invalid count '-1': expected a number from 1 to 100000")]
    [InlineData("last", "100001", "invalid count '100001': expected a number from 1 to 100000")]
    public void Retention_needs_a_known_period_and_keeps_at_least_one_snapshot(string period, string count, string message)
    {
        var policy = Valid with { Keep = new Dictionary<string, string> { [period] = count, ["weekly"] = "4" } };
        var problem = Assert.Single(BackupPolicyValidation.Check(policy));
        Assert.Equal(($"keep.{period}", message), (problem.Where, problem.Message));
    }

    [Fact]
    public void All_problems_come_at_once_and_none_repeats_a_secret()
    {
        var problems = BackupPolicyValidation.Check(new() { To = "", Schedule = "daily", Password = "hunter2!", Env = "", Before = [" "] });
        Assert.Equal("to schedule password env before", string.Join(' ', problems.Select(problem => problem.Where)));
        Assert.All(problems, problem => Assert.DoesNotContain("hunter2", problem.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("sftp:nas.example:/srv", "root", "nas.example", "22")]
    [InlineData("sftp://backup@[2001:db8::1]:2222//srv", "backup", "2001:db8::1", "2222")]
    public void An_SFTP_repository_names_its_user_host_and_port(string to, string user, string host, string port) =>
        Assert.Equal((user, host, port), BackupRepository.SftpServer(to));
}
