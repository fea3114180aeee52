using Orchestrator.Shared.Masking;

namespace Orchestrator.Tests.Unit.Shared.Masking;

public sealed class SecretNameTests
{
    [Theory]
    [InlineData("DB_PASSWORD PGPASSWORD SECRET_KEY_BASE redis_pw API_KEYS SMTP_PASS TOKEN2 AUTH_SALT POCKET_ID_PASSWORD", true, true)]
    [InlineData("DB_PASSWORD_FILE ACCESS_KEY_ID PUBLIC_KEY SORT_KEY KEYCLOAK_HOST AUTH_MODE SENTRY_DSN PWD PROXY_BYPASS", false, true)]
    [InlineData("TZ DATABASE_HOST TAG", false, false)]
    public void A_name_says_whether_its_value_is_a_secret(string names, bool isSecret, bool mayBe) => Assert.All(
        names.Split(' '), name => Assert.Equal((isSecret, mayBe), (SecretNames.IsSecret(name), SecretNames.MayBeSecret(name))));

    [Fact]
    public void The_dashboard_has_the_same_words() => Assert.Contains(
        $"/{string.Join('|', SecretNames.Words.Concat(SecretNames.Hints))}/i",
        File.ReadAllText(Checkout.At("src/Dashboard/Web/lib/masking.js")), StringComparison.Ordinal);
}
